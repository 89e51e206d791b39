# Released commits of hacc.
# shellcheck shell=bash disable=SC2154

# released COMMIT: prints the path of its program, which is compiled once from the history.
released() {
	local program=$cache/hacc-$1
	if [ ! -x "$program" ]; then
		git -C "$here/../.." archive --prefix=source/ "$1" | tar -x -C "$work"
		(cd "$work/source" && cargo build --quiet --locked --target-dir target) || die "$1 does not compile"
		install "$work/source/target/debug/hacc" "$program"
		rm -rf "$work/source"
	fi
	printf '%s\n' "$program"
}

# released_build FOLDER [OPTION…]: builds its topo.kdl with the last hacc without `apply` and `ssh=`, or with HACC_RELEASED.
released_build() {
	local commit=2fe089d
	install -m 0755 "${HACC_RELEASED:-$(released "$commit")}" "$work/released"
	sed -i.new 's/ ssh="[^"]*"//' "$1/topo.kdl"
	(cd "$1" && as_user "$work/released" build "${@:2}") >"$work/build.log" 2>&1 || die "$commit does not build: $(cat "$work/build.log")"
	mv "$1/topo.kdl.new" "$1/topo.kdl"
}
