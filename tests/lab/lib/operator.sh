# Runs the commands of hacc that reach hosts, in the folder of $topology, as the user of the run.
# shellcheck shell=bash disable=SC2154
# $reach is `--local` or empty. $work/said has the output of the last command, $work/hacc.log that of all.

# `verdict` shows only the last line of a command.
exec 3>&1

# shellcheck source=tests/lab/lib/share.sh
. "$here/lib/share.sh"

# give_compose: `docker compose` for the user of the run. HACC_LAB_CGROUP follows the services that apply adds and removes.
give_compose() {
	as_user mkdir -p "$home/.docker/cli-plugins"
	install -m 0755 /dev/stdin "$home/.docker/cli-plugins/docker-compose" <<-END
		#!/bin/bash
		$(declare -f own_shares)
		[ ! -f docker-compose.yml ] || HACC_LAB_CGROUP='${HACC_LAB_CGROUP-}' own_shares ..
		exec '$compose' "\$@"
	END
}

# operator ARGUMENT…: its process ID is in $home/pid. $tracer has words that precede the program.
operator() {
	# shellcheck disable=SC2016,SC2086 # the inner shell expands these; $tracer and $reach are words
	(cd "${topology%/*}" && as_user env -i PATH="$work/bin:$PATH" HOME="$home" sh -c 'echo $$ >~/pid && exec "$@"' sh \
		${tracer-} "$work/hacc" "$@" $reach) </dev/null 2>&1 3>&- | tee -a "$work/hacc.log"
}

# exits CODE LINE ARGUMENT…: hacc ends with this code, and has printed this line. Both are extended regular expressions.
exits() {
	local wanted=$1 pattern=$2 code=0 begin=$SECONDS line
	shift 2
	printf '$ hacc %s\n' "$*" >>"$work/hacc.log"
	operator "$@" >"$work/said" || code=$?
	if [[ $code =~ ^$wanted$ ]] && line=$(grep -E -m 1 -e "$pattern" "$work/said"); then
		printf '%s s: %.100s\n' $((SECONDS - begin)) "$line"
	else
		tail -n 60 "$work/said" | sed 's/^/     | /' >&3
		printf 'hacc %s: exit code %s; expected %s and /%s/\n' "$*" "$code" "$wanted" "$pattern"
		return 1
	fi
}

applies() { exits 0 '^applied' apply --yes "$@"; }
nothing_to_do() { exits 0 '^nothing to do' apply --yes "$@"; }

# reports CODE WORD…: `hacc status` ends with this code, and reports each word: MEMBER=STATE, vip=MEMBER or a kind of problem or drift.
reports() {
	local wanted=$1 code=0
	shift
	operator status "$topology" --format json >"$work/said" || code=$?
	[ "$code" -le 1 ] || { head -n 1 "$work/said"; return 1; }
	python3 - "$work/said" "$@" <<-'END' && [[ $code =~ ^$wanted$ ]]
		import json, sys
		status, wanted = json.load(open(sys.argv[1])), set(sys.argv[2:])
		items = status["problems"] + status["drift"]
		words = {item["kind"] for item in items} | {f"{member['name']}={member['state']}" for member in status["members"]}
		words |= {f"vip={member}" for vip in status["vips"] for member in vip["holders"]}
		print(*(f"lacks {word};" for word in wanted - words), *(f"{item['kind']}: {item['message']};" for item in items))
		sys.exit(not wanted <= words)
	END
}

# restarted BEFORE PATTERN [NAME…]: of the lines of an earlier `started` that match, exactly those of these names have changed.
restarted() {
	local names
	names=$(comm -23 <(grep -E "$2" <<<"$1" | sort) <(started | sort) | cut -d' ' -f1 | sort -u | paste -sd ' ')
	printf 'stopped or restarted: %s\n' "${names:-none}"
	grep -qE "$2" <<<"$1" && [ "$names" = "${*:3}" ]
}

# no_secret_in FILE…: no value of the topology's secrets, or of the earlier ones in $work/*.secrets.
no_secret_in() {
	local values found
	values=$(find "$work" -maxdepth 2 -name '*.secrets' -exec sed -n 's/^secret [^ ]* "\(.*\)"$/\1/p' {} +)
	found=$(cat "$@" | grep -cFf <(printf '%s\n' "$values")) || true
	printf '%s of %s lines\n' "$found" "$(cat "$@" | wc -l)"
	[ "$found" -eq 0 ] && [ -s "$1" ]
}
