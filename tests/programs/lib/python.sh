# Programs from PyPI, in environments of their own in the cache.
# shellcheck shell=bash disable=SC2154 # $cache is common.sh's

# environment NAME==RELEASE…: prints the folder with their programs; installed once.
environment() (
	folder=$cache/python/$(sha256sum <<<"$*" | cut -c1-12)
	mkdir -p "$cache/python"
	# Another run would delete the folder during its installation.
	exec 9>"$folder.lock"
	flock 9
	if [ ! -e "$folder/complete" ]; then
		rm -rf "$folder"
		python3 -m venv "$folder" >&2 || die 'python3 cannot make an environment (package python3-venv): run tests/programs/install'
		"$folder/bin/pip" install -q --disable-pip-version-check --no-compile "$@" >&2 || die "PyPI does not give $*"
		touch "$folder/complete"
	fi
	printf '%s\n' "$folder/bin"
)

# drivers: prints a Python with clients for RabbitMQ and the databases.
drivers() { echo "$(environment pika==1.5.2 psycopg2-binary==2.9.13 pymongo==4.20.3 pymysql==1.2.4 pyyaml==6.0.5 redis==8.2.1)/python"; }
