# shellcheck shell=sh
# An image can declare a volume that the service does not use. `docker rm` would leave it behind, and `docker rm -v` would also delete data.

# empty_volumes CONTAINER…: the unnamed volumes of stopped containers that have no entry at all.
# shellcheck disable=SC2016  # a template of Docker
empty_volumes() {
    timeout 20 docker container inspect --format '{{if not .State.Running}}{{range .Mounts}}{{.Name}} {{$.Id}}:{{println .Destination}}{{end}}{{end}}' \
        -- "$@" 2>/dev/null | grep -E '^[0-9a-f]{64} ' | while read -r volume path; do
        # The archive of an empty folder is its header and the two blocks of the end.
        if [ "$(timeout 20 docker cp -L "$path" - </dev/null 2>/dev/null | head -c 2048 | wc -c)" -eq 1536 ]; then echo "$volume"; fi
    done
}
