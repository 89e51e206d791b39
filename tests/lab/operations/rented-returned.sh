# A machine misses a release. When it boots, no client gets the earlier one, and the next `hacc apply` brings it up to date.
# shellcheck shell=bash disable=SC2154,SC2034

# answers SECONDS: the releases that the balancers of all machines serve in that time.
answers() {
	local end=$((SECONDS + $1)) number
	while ((SECONDS < end)); do
		for number in 1 2 3; do get private "http://10.77.1.1$number/" -m 0.5 2>/dev/null && echo; done
	done | sort -u | xargs
}

instances() { on m3 docker ps --format '{{.Names}}' --filter name=web3; }
notices() { on m1 find /etc -name 'hacc-*-outdated*'; }

scenario() {
	wire 1
	cp "$here/../data/lab/releases/serve" "${topology%/*}"
	request 1
	power_off m3
	sed -i 's/"RELEASE" "one"/"RELEASE" "two"/' "$topology"
	verdict 'a release without m3, which has the before-release' applies --lost m3
	power_on m3
	verdict 'while m3 boots, all answers are of the new release' says two answers 40
	verdict 'its instance is stopped' says '' instances
	verdict 'apply brings it up to date' applies
	verdict 'all answers are of the new release' says two answers 10
	verdict 'its instance runs' says site-web3 instances
	verdict 'the notice is gone' says '' notices
	verdict 'status: healthy' within 60 reports 0
	destroyed
}
