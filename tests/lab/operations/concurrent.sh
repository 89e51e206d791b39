# Two runs start at once: one applies the change, and the other is refused.
# shellcheck shell=bash disable=SC2154

two_runs() {
	local run jobs=() codes=()
	for run in 0 1; do
		operator apply --yes >"$work/run.$run" &
		jobs+=($!)
	done
	for run in 0 1; do
		codes[run]=0
		wait "${jobs[run]}" || codes[run]=$?
	done
	verdict 'one succeeds, and one is refused' grep -xE '0 2|2 0' <<<"${codes[*]}"
	run=$((codes[0] == 0))
	verdict 'the refusal names the holder' grep -F "@$(uname -n)" "$work/run.$run"
	verdict 'and the way to free the lock' grep -F 'hacc unlock' "$work/run.$run"
}

scenario() {
	change_policy
	change_balancers
	under_load 5 two_runs
	converged
}
