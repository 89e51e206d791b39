# For a tag: runs the lab on the official images, builds the packages, and attaches them to a draft of the release.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions: {}
jobs:
  lab:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions: { contents: read }
    strategy:
      fail-fast: false
      matrix:
        command:
          - tests/lab/contract --release sid rabbitmq haproxy nginx consul postgres etcd mariadb redis mongodb
          - tests/lab/rented first databases
          - tests/lab/histories galera --witness --seeds 1
          - tests/lab/histories mongodb --witness --tls --seeds 1 --status
          - tests/lab/histories patroni --seeds 1
          - tests/lab/histories redis --seeds 1
    # The lab takes its packages from the mirror of a Debian, and starts a Docker of its own.
    container:
      image: rust:1.100-bookworm
      options: --privileged --cgroupns=host --volume /var/cache/hacc-lab --volume /var/tmp --volume /dev:/dev
    env:
      HACC_LAB_IMAGES: official
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: mamba-org/setup-micromamba@v2
      - run: tests/programs/install && cargo build --locked
      - run: ${{ matrix.command }}
  packages:
    needs: lab
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions: { contents: write }
    container:
      image: rust:1.100-bookworm
      options: --privileged --cgroupns=host --volume /var/cache/hacc-lab --volume /var/tmp
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory '*' && tests/programs/install && packaging/build dist
      - if: github.ref_type == 'tag'
        run: |
          apt-get install --yes --no-install-recommends gh
          gh release create "$GITHUB_REF_NAME" --draft --notes "See CHANGELOG.md." dist/hacc[-_]*
        env:
          GH_TOKEN: ${{ github.token }}
