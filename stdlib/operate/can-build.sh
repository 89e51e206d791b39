# shellcheck shell=sh
# Prints why Compose can build no image. Which buildx it needs depends on its release, and some builds of it have no version. So a dry
# run asks it. Other errors of that run say nothing: the context does not exist, and an old Compose lacks the option.
why_no_build() {
    said=$(echo 'services: {check: {build: {context: /nonexistent, dockerfile_inline: FROM scratch}}}' |
        timeout 20 docker compose --project-name hacc-check --file - --dry-run build 2>&1) ||
        printf '%s\n' "$said" | tail -n 1 | grep 'requires buildx'
}
