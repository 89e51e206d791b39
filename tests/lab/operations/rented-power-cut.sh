# All machines lose power right after an apply, and in each step of one. Their files, state and images must be whole.
# shellcheck shell=bash disable=SC2154

blackout() {
	local name
	power_off m1 m2 m3
	for name in m1 m2 m3; do power_on "$name"; done
	for name in m1 m2 m3; do within 60 on "$name" systemctl is-active docker ssh >/dev/null; done
}

# The number is a variable of the application, and the port of both proxies.
release() { sed -i -E "s/\\b1[0-9]{3}\\b/$1/" "$topology"; }
serves() { says "$1" get private "http://10.77.1.11:$1/RELEASE" && says "$1" get private "http://10.77.1.13:$1/RELEASE"; }

is_whole() {
	verdict "$1: the proxies serve $2" within 60 serves "$2"
	verdict "$1: healthy, without drift" within 60 reports 0
}

# cut_in_step NUMBER: fails if apply has fewer steps. hacc would wait for the dead machines, so it is ended too.
cut_in_step() {
	local line
	while read -r line; do
		[[ $line == "[$1/"* ]] || continue
		# Its files are in place, and its commands run.
		sleep 0.5
		blackout
		kill -KILL "$(cat "$home/pid")" 2>/dev/null || true
		return 0
	done < <(operator apply --yes)
	return 1
}

scenario() {
	local name step=1
	wire 1
	for name in m1 m2; do give_image "$name" lab/application:1.0; done
	give_image m1 haproxy:3.2.26
	on m3 sh -c 'echo "deb [trusted=yes] file:/srv/packages ./" >/etc/apt/sources.list && sync -f /etc'
	cp "$here/../data/lab/rented/power-cut.kdl" "$topology"
	verdict 'apply installs' applies
	blackout
	is_whole 'after the first apply' 1000
	verdict 'another apply has nothing to do' nothing_to_do

	release 1100
	verdict 'apply changes' applies
	blackout
	is_whole 'after a change' 1100
	verdict 'the generation before is whole' exits 0 . rollback --yes
	release 1000
	is_whole 'after the rollback' 1000

	while release $((1100 + step)) && cut_in_step "$step"; do
		verdict "cut in step $step: the next apply finishes" exits 0 '^(applied|nothing to do)' apply --yes
		is_whole "cut in step $step" $((1100 + step))
		step=$((step + 1))
	done
	verdict 'several steps were cut' test "$step" -gt 3
	destroyed
	on m3 rm /etc/apt/sources.list
}
