# apply is killed at every step of a change: when the step begins, and in the next run up to 5 s later. The last run finishes the change.
# shellcheck shell=bash disable=SC2154

# killed_run: fails if apply ends before a step that is due. `begun` counts how often each step has begun.
killed_run() {
	local line code=0 limit=900 step
	while IFS= read -r -t "$limit" line || ! code=$?; do
		printf '%s\n' "$line"
		[[ $line =~ ^\[([0-9]+)/([0-9]+)\]\ (.*) ]] || continue
		steps=${steps:-${BASH_REMATCH[2]}}
		# Counted from the end, because a later run need not count the completed steps.
		step=$((BASH_REMATCH[2] - BASH_REMATCH[1]))
		begun[step]=$((${begun[step]-0} + 1))
		case ${begun[step]} in
		1) break ;;
		2) limit=$((RANDOM % 5)).$((RANDOM % 9 + 1)) ;;
		*) limit=900 ;;
		esac
	done
	[ "$code" -ne 1 ] || return 1
	kill -KILL "$(cat "$home/pid")"
	cat
}

finished() { grep -E '^(applied|nothing to do)' "$work/said" || { tail -n 20 "$work/said" && false; }; }

kill_at_every_step() {
	local begun=() steps='' kills=0
	while killed_run >"$work/said" < <(operator apply --yes 2>/dev/null); do
		kills=$((kills + 1))
		[ "$kills" -ne 1 ] || verdict 'status: the change is unfinished' reports 1 unfinished
		[ "$kills" -lt 100 ] || break
	done
	verdict "after $kills kills, a run finishes" finished
	verdict "it was killed in each of $steps steps" test "${#begun[@]}" -ge "${steps:-1}"
}

scenario() {
	change_brokers
	change_balancers
	change_policy
	under_load 5 kill_at_every_step
	converged
}
