# Compiles the program of the packages twice. The first program counts its branches in usual commands, and the counts guide the
# compiler for the second (profile-guided optimisation).
# shellcheck shell=bash disable=SC2154
# $top, $work, $target, $profile and $guide are those of packaging/build.

cargo=(--locked --profile "$profile" --target "$target")
linker=(-C linker="$top/packaging/ordering-cc")
built=${CARGO_TARGET_DIR:-$top/target}
program=$built/$target/${profile/#dev/debug}/hacc

# with_flags FLAG…: the compiler's flags for hacc and its libraries, from here on. They replace RUSTFLAGS.
with_flags() {
	local IFS=$'\x1f'
	# A static program at a fixed address need not adjust its tables at each start: that is a sixth of a small build.
	set -- -Ctarget-feature=+crt-static -Crelocation-model=static "$@"
	export CARGO_ENCODED_RUSTFLAGS="$*"
}

# profdata: prints the llvm-profdata of the compiler's own LLVM. The format of counts changes between releases.
profdata() {
	local llvm
	llvm=$(rustc -vV | sed -n 's/^LLVM version: \([0-9]*\).*/\1/p')
	command -v "$(rustc --print target-libdir)/../bin/llvm-profdata" || command -v "llvm-profdata-$llvm" ||
		die "llvm-profdata $llvm is missing: run \`rustup component add llvm-tools\`, or install the package llvm-$llvm"
}

# count FOLDER: compiles and trains the first program, which writes its counts there.
count() {
	with_flags -Cprofile-generate
	cargo build --quiet --bin hacc "${cargo[@]}"
	LLVM_PROFILE_FILE=$1/%m.profraw packaging/train "$program"
}

# compile PROGRAM FOLDER: writes the second program, and its guide: the counts and the order of its functions.
compile() {
	local llvm_profdata used=$built/guide-$profile
	llvm_profdata=$(profdata)
	rm -rf "$used"
	mkdir -p "$used"
	used=$(realpath "$used")
	if [ -n "$guide" ]; then
		# The compiler would only warn.
		{ [ -s "$guide/counts" ] && "$llvm_profdata" show "$guide/counts" >/dev/null; } || die "$guide has no counts"
		cp "$guide"/* "$used/"
	else
		count "$work/counts"
		"$llvm_profdata" merge -o "$used/counts" "$work"/counts/*.profraw
	fi
	# A small build runs most of its code once. So only what never ran is cold, and is moved out of its function.
	with_flags -Cprofile-use="$used/counts" -Cllvm-args=-profile-summary-cold-count=0 \
		-Cllvm-args={-enable-split-machine-functions,-mfs-psi-cutoff=0,-mfs-count-threshold=1}
	export HACC_ORDER=$used/order
	cargo rustc --quiet --bin hacc "${cargo[@]}" -- "${linker[@]}"
	strip -o "$1" "$program"
	rm -rf "$2"
	cp -r "$used" "$2"
}
