# A backup and a restore of the definitions, through sshd and with packages. tests/lab/backups has the other programs.
# shellcheck shell=bash disable=SC2154

back_up_and_restore() {
	inside mq1 rabbitmqctl --quiet add_user saved unused >/dev/null
	verdict 'backup says what it lacks' exits 0 'messages are NOT included' backup saved
	verdict 'the backup loads in a temporary broker' exits 0 'is verified' backup saved --verify-only
	verdict 'restore refuses a cluster with data' exits 1 'has data' restore saved --yes
	inside mq1 rabbitmqctl --quiet delete_user saved
	verdict 'restore' exits 0 '^restored' restore saved --yes --overwrite mq
	verdict 'the user is back' inside mq2 rabbitmqctl --quiet delete_user saved
	rm -rf "${topology%/*}/saved"
}

scenario() {
	under_load 5 back_up_and_restore
	converged
}
