# Runs scripts as the parts of a long run, and keeps their results, so that it can continue after an interruption.
# shellcheck shell=bash disable=SC2154
# The caller sets $results (a folder), $sources (a digest of what is tested), $work, $table, $resume, $only and $list.

parts=0 passed=0 failed=0 worst=0 failures=''

# counted COMMAND…: its exit code is one check.
counted() {
	"$@" || { printf '\n0 passed, 1 failed\n' && return 1; }
	printf '\n1 passed, 0 failed\n'
}

# part TITLE COMMAND…: the command ends with `N passed, N failed`, and can write lines of the table to $work/rows.
part() {
	local title=$1 folder state=open tested='' seconds=- good=0 bad=0
	[[ $title =~ $only ]] || return 0
	parts=$((parts + 1))
	folder=$results/$(printf '%.50s-%.8s' "${title//[^a-zA-Z0-9]/-}" "$(sha256sum <<<"$title")")
	[ ! -s "$folder/result" ] || read -r state tested seconds good bad <"$folder/result"
	[ "$state" != passed ] || [ "$tested" = "$sources" ] || state=outdated
	if [ -n "$list" ]; then
		printf '%-8s %5s s  %s\n' "$state" "$seconds" "$title"
		return 0
	fi
	printf '\n== %s\n' "$title"
	if [ -n "$resume" ] && [ "$state" = passed ]; then
		echo "has passed: $folder/log"
	else
		run_part "$folder" "${@:2}"
		read -r state tested seconds good bad <"$folder/result"
		echo "$state after $seconds s"
	fi
	cat "$folder/rows" >>"$table"
	passed=$((passed + good)) failed=$((failed + bad))
	[ "$state" = passed ] || failures+="$state: $title: $folder/log"$'\n' worst=$((worst ? worst : 1))
	[ "$state" != aborted ] || worst=2
}

# run_part FOLDER COMMAND…: an interrupted part has no result.
run_part() {
	local folder=$1 begin=$SECONDS code=0 state=aborted good=0 bad=1
	mkdir -p "$folder"
	rm -f "$folder/result"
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
