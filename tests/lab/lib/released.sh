# The last hacc without `apply`. HACC_RELEASED names the program; by default it is compiled once from the history.
# shellcheck shell=bash disable=SC2154

# released_build FOLDER [OPTION…]: builds its topo.kdl, without `ssh=`, which that release does not know.
released_build() {
	local commit=2fe089d program
	program=${HACC_RELEASED:-$cache/hacc-$commit}
	if [ ! -x "$program" ]; then
		git -C "$here/../.." archive --prefix=source/ "$commit" | tar -x -C "$work"
		(cd "$work/source" && cargo build --quiet --locked --target-dir target) || die "$commit does not compile"
		install "$work/source/target/debug/hacc" "$program"
		rm -rf "$work/source"
	fi
	install -m 0755 "$program" "$work/released"
	sed -i.new 's/ ssh="[^"]*"//' "$1/topo.kdl"
	(cd "$1" && as_user "$work/released" build "${@:2}") >"$work/build.log" 2>&1 || die "$commit does not build: $(cat "$work/build.log")"
	mv "$1/topo.kdl.new" "$1/topo.kdl"
}
