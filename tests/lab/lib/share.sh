# With cgroup v1, all containers together get as much of a busy processor as one other process. HACC_LAB_CGROUP=/ gives each that much.
# shellcheck shell=bash

# own_shares OUT: after a build.
own_shares() {
	local file
	[ -n "${HACC_LAB_CGROUP-}" ] || return 0
	for file in "$1"/*/docker-compose.yml; do
		awk -v above="$HACC_LAB_CGROUP" '
			/^[a-z]/ { on = $0 == "services:"; if (on) print }
			on && /^  [^ #]/ { print; printf "    cgroup_parent: \"%s\"\n", above }' "$file" >"${file%.yml}.override.yml"
		chown --reference="$file" "${file%.yml}.override.yml"
	done
}
