# The contract of the official postgres image on Debian's packages. What depends on the major release is in `settings`.
ARG BASE
FROM $BASE
ARG VERSION
RUN groupadd -r -g 999 postgres && useradd -r -u 999 -g postgres -d /var/lib/postgresql -s /bin/bash postgres \
 && mkdir /etc/postgresql-common && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf \
 && echo 'en_US.UTF-8 UTF-8' >/etc/locale.gen \
 && apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends gosu locales "postgresql-$VERSION" xz-utils zstd \
 && rm -rf /var/lib/apt/lists/* \
 && install -d -o postgres -g postgres -m 1777 /var/lib/postgresql && install -d -o postgres -g postgres -m 3777 /run/postgresql
# The official image has the PostgreSQL project's package source, from which hacc 0.2.0 takes Patroni. Here, sid offers that one package.
RUN grep -q ' trixie ' /etc/apt/sources.list || exit 0; \
    sed -n 's/ trixie / sid /p' /etc/apt/sources.list >/etc/apt/sources.list.d/sid.list \
 && printf 'Package: %s\nPin: release n=sid\nPin-Priority: %s\n\n' patroni 990 '*' -1 >/etc/apt/preferences.d/sid
COPY opt /etc
COPY docker-entrypoint.sh /usr/local/bin/
ENV LANG=en_US.utf8 PG_MAJOR=$VERSION PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/lib/postgresql/$VERSION/bin
STOPSIGNAL SIGINT
EXPOSE 5432
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["postgres"]
