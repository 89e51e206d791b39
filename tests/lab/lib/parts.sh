# Runs scripts as the parts of a long run, and keeps their results, so that it can continue after an interruption.
# shellcheck shell=bash disable=SC2154
# The caller sets $results (a folder), $record (a list of earlier results, as $list prints it), $work, $table, $resume, $only and $list.
# If $affected has titles, one a line, other parts are left out. With list=commands, a part only prints its title and command.
# $sources is a digest of what is tested, with that of the program after a hyphen if the caller did not compile it.
# The record has no digests of programs: each machine compiles another.

parts=0 passed=0 failed=0 worst=0 failures=''

# counted COMMAND…: its exit code is one check.
counted() {
	"$@" || { printf '\n0 passed, 1 failed\n' && return 1; }
	printf '\n1 passed, 0 failed\n'
}

# recorded TITLE: the state, sources and seconds of that part in $record.
recorded() {
	local state seconds tested title
	while read -r state seconds _ tested title; do
		[ "$title" != "$1" ] || { echo "$state $tested $seconds" && return; }
	done <<<"$record"
	echo 'open - -'
}

# part TITLE COMMAND…: the command ends with `N passed, N failed`, and can write lines of the table to $work/rows.
part() {
	local title=$1 folder state tested seconds good=1 bad=0 current=${sources%-*} log='in the recorded run'
	[[ $title =~ $only ]] || return 0
	[[ -z ${affected-} || $'\n'$affected$'\n' == *$'\n'"$title"$'\n'* ]] || return 0
	parts=$((parts + 1))
	if [ "$list" = commands ]; then
		local command=${*:2}
		printf '%s\t%s\n' "$title" "${command//lab\/..\//}"
		return 0
	fi
	folder=$results/$(printf '%.50s-%.8s' "${title//[^a-zA-Z0-9]/-}" "$(sha256sum <<<"$title")")
	read -r state tested seconds < <(recorded "$title")
	# This machine's result counts, unless only the recorded one is of these sources.
	if [ -s "$folder/result" ] && { [ "$tested" != "$current" ] || grep -q "^[a-z]* ${current}[ -]" "$folder/result"; }; then
		read -r state tested seconds good bad <"$folder/result"
		current=$sources log=$folder/log
	fi
	[ "$state" != passed ] || [ "$tested" = "$current" ] || state=outdated
	if [ -n "$list" ]; then
		printf '%-8s %5s s  %-12s  %s\n' "$state" "$seconds" "${tested%-?*}" "$title"
		return 0
	fi
	printf '\n== %s\n' "$title"
	if [ -n "$resume" ] && [ "$state" = passed ]; then
		echo "has passed: $log"
	else
		run_part "$folder" "${@:2}"
		read -r state tested seconds good bad <"$folder/result"
		echo "$state after $seconds s"
		log=$folder/log
	fi
	[ "$log" != "$folder/log" ] || cat "$folder/rows" >>"$table"
	passed=$((passed + good)) failed=$((failed + bad))
	[ "$state" = passed ] || failures+="$state: $title: $folder/log"$'\n' worst=$((worst ? worst : 1))
	[ "$state" != aborted ] || worst=2
}

# run_part FOLDER COMMAND…: an interrupted part stays aborted.
run_part() {
	local folder=$1 begin=$SECONDS code=0 state=aborted good=0 bad=1
	mkdir -p "$folder"
	echo "$state $sources - $good $bad" >"$folder/result"
	: >"$work/rows"
	# A part that cleans up after Ctrl-C would let the run go on. It needs `tee` until then.
	trap 'exit 2' INT TERM
	"${@:2}" 2>&1 </dev/null | tee -i "$folder/log" || code=$?
	if [ "$code" -le 1 ] && [[ $(tail -n 1 "$folder/log") =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed$ ]]; then
		good=${BASH_REMATCH[1]} bad=${BASH_REMATCH[2]} state=passed
		[[ $code$bad == 00 && $good -gt 0 ]] || state=failed bad=$((bad ? bad : 1))
	fi
	cp "$work/rows" "$folder/rows"
	echo "$state $sources $((SECONDS - begin)) $good $bad" >"$folder/result"
}

end_parts() {
	printf '%s%s passed, %s failed\n' "$failures" "$passed" "$failed"
	exit "$worst"
}
