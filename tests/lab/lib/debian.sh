# Machines: Debian with systemd as process 1, each in a container, on one network.
# shellcheck shell=bash disable=SC2154,SC2016
# $cache is common.sh's; $lab is the prefix of the names of containers and network, $machines has lines `NAME ADDRESS`.

# What an `install` of hacc may ask apt for, and Docker. The machine has it in a folder, so that it needs no network.
offered='haproxy keepalived rabbitmq-server nginx libnginx-mod-stream socat curl openssl iputils-arping docker.io nftables restic jq lego'

# machine_image RELEASE: prints its name; made once, and again after a change of this function or of the packages.
machine_image() {
	local tar="$cache/$1/machine.tar" image
	image="hacc-pkg/machine:$1-$({ declare -f machine_image && echo "$offered"; } | sha256sum | cut -c1-12)"
	mkdir -p "$cache/$1"
	# Another lab may be making it.
	if flock 9 && ! docker image inspect "$image" >/dev/null 2>&1; then
		# shellcheck disable=SC2016 # the hooks' own $1 is the root
		make_root "$1" "$tar" minbase systemd,systemd-sysv,dbus,iproute2,procps,python3,sudo,openssh-server \
			--customize-hook='chroot "$1" useradd --create-home --password "*" deploy' \
			--customize-hook='echo "deploy ALL=(ALL) NOPASSWD: ALL" >"$1/etc/sudoers.d/deploy"' \
			--customize-hook='rm -f "$1"/var/cache/apt/archives/*.deb' \
			--customize-hook="chroot \"\$1\" apt-get install --download-only --yes $offered" \
			--customize-hook='mkdir "$1/srv/packages" && mv "$1"/var/cache/apt/archives/*.deb "$1/srv/packages"' \
			--customize-hook='cd "$1/srv/packages" && for deb in *.deb; do
				dpkg-deb -f "$deb"
				printf "Filename: ./%s\nSize: %s\nSHA256: %s\n\n" "$deb" "$(stat -c %s "$deb")" "$(sha256sum "$deb" | cut -d" " -f1)"
			done >Packages' \
			--customize-hook='rm -rf "$1"/etc/apt/sources.list* "$1"/var/lib/apt/lists/*' \
			--customize-hook='echo "deb [trusted=yes] file:/srv/packages ./" >"$1/etc/apt/sources.list"'
		docker import "$tar" "$image" >/dev/null
		rm -f "$tar"
	fi 9>"$tar.lock"
	printf '%s\n' "$image"
}

# Docker mounts these files into a container, where no program can replace them. A machine has files of its own.
boot='umount /etc/hosts /etc/hostname /etc/resolv.conf
[ -s /etc/hostname ] || uname -n >/etc/hostname
[ -s /etc/hosts ] || printf "127.0.0.1 localhost\n127.0.1.1 %s\n" "$(uname -n)" >/etc/hosts
# A Docker daemon in the machine writes the cgroups and network settings of the namespaces of the machine.
if [ -d /var/lib/docker ]; then
	mount --bind /proc/sys/net /proc/sys/net
	for place in /proc/sys/net $(findmnt -rno TARGET -t cgroup,cgroup2); do mount -o remount,bind,rw "$place"; done
fi
exec /sbin/init'

# options_of MACHINE: more options for `docker run`, without blanks in any. A script may have its own.
options_of() { :; }

# With cgroup v1, all containers together get as much of a busy processor as one other process. HACC_LAB_CGROUP=/ gives each machine that much.
above=${HACC_LAB_CGROUP:+--cgroup-parent=$HACC_LAB_CGROUP}

# start_machine IMAGE NAME SCRIPT OPTION…: the script boots it.
start_machine() {
	local options
	options=$(options_of "$2") || return
	# shellcheck disable=SC2086 # options are words
	docker run -d --name "$lab-$2" --hostname "$2" $above $options "${@:4}" \
		--cap-add SYS_ADMIN --cap-add NET_ADMIN --cap-add NET_RAW --cgroupns=private \
		--security-opt seccomp=unconfined --security-opt apparmor=unconfined \
		--tmpfs /run --tmpfs /run/lock --tmpfs /tmp:exec -e container=docker "$1" sh -c "$3" >/dev/null
}

# start_machines IMAGE SUBNET. Docker's own addresses are out of the way of the machines'.
start_machines() {
	local name address
	docker network create ${network_options:+"$network_options"} --subnet "$2" --ip-range "${2%.*}.240/28" "$lab" >/dev/null
	while read -r name address; do
		start_machine "$1" "$name" "$boot" --network "$lab" --ip "$address" || return
	done <<<"$machines"
	while read -r name _; do
		within 60 booted "$name" >/dev/null || die "$name does not boot: $(booted "$name")"
	done <<<"$machines"
}

# ssh_to_machines FOLDER: writes FOLDER/ssh, for PATH. It logs in to a machine, by name or address, as the user `deploy`, who may use
# sudo. It refuses every other destination.
ssh_to_machines() {
	local name address
	need ssh openssh-client
	mkdir -p "$1"
	ssh-keygen -q -t ed25519 -N '' -f "$1/key"
	while read -r name address; do
		docker exec -i -u deploy "$lab-$name" sh -c 'mkdir -p ~/.ssh && cat >~/.ssh/authorized_keys' <"$1/key.pub"
		printf '%s %s\n' "$address" "$(on "$name" cat /etc/ssh/ssh_host_ed25519_key.pub)" >>"$1/known_hosts"
		printf 'Host %s %s\nHostName %s\nProxyCommand none\n' "$name" "$address" "$address" >>"$1/config"
		within 60 on "$name" systemctl is-active ssh >/dev/null || die "sshd does not start on $name"
	done <<<"$machines"
	printf '%s\n' 'Host *' 'ProxyCommand false' 'User deploy' "IdentityFile $1/key" 'IdentitiesOnly yes' 'IdentityAgent none' \
		"UserKnownHostsFile $1/known_hosts" 'StrictHostKeyChecking yes' >>"$1/config"
	printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$1/config" >"$1/ssh"
	chmod +x "$1/ssh"
}

# on MACHINE COMMAND…
on() {
	local name=$1
	shift
	docker exec "$lab-$name" "$@" </dev/null
}

# Not is-system-running: a broker that waits for others holds up the end of the boot.
booted() { on "$1" systemctl is-active basic.target; }

# machine_goes NAME: power off, at once. machine_comes NAME: it boots again.
machine_goes() { docker kill --signal KILL "$lab-$1" >/dev/null; }
machine_comes() {
	docker start "$lab-$1" >/dev/null
	within 60 booted "$1" >/dev/null
}

# machines_with ADDRESS: the running machines that have it.
machines_with() {
	local name
	while read -r name _; do
		! on "$name" ip -o -4 addr show 2>/dev/null | grep -F " $1/" >/dev/null || printf '%s\n' "$name"
	done <<<"$machines"
}

remove_machines() {
	local name
	while read -r name _; do
		docker rm -f --volumes "$lab-$name" >/dev/null 2>&1 || true
	done <<<"$machines"
	docker network rm "$lab" >/dev/null 2>&1 || true
}

# docker_options: for `options_of` a machine that gets a Docker daemon. Its storage needs a file system that is no overlay.
# It can give its containers only the capabilities that it has; `docker exec` needs SYS_PTRACE.
docker_options() {
	printf '%s ' --cap-add DAC_READ_SEARCH --cap-add SYS_PTRACE -v /var/lib/docker -v /var/lib/containerd
	for part in docker/{bin,plugins,root} trixie/root; do printf -- '-v %s ' "$cache/$part:$cache/$part:ro"; done
}

# install_docker MACHINE [oldest]: a daemon of its own, which the user `deploy` may use. It is that of tests/lab/engine;
# the oldest is the machine's package, with the first Compose v2 of Debian and no buildx.
install_docker() {
	docker exec -i "$lab-$1" sh -es "$cache/docker" "${2:-current}" "$(compose_of trixie)" >"$work/docker-$1.log" 2>&1 <<-'END' ||
		plugins=/usr/libexec/docker/cli-plugins
		mkdir -p "$plugins" /etc/docker
		apt-get update
		if [ "$2" = oldest ]; then
			apt-get install --yes --no-install-recommends docker.io
			ln -s "$3" "$plugins"
		else
			apt-get install --yes --no-install-recommends iptables
			groupadd --system docker
			ln -s "$1"/bin/* /usr/bin && ln -s "$1/bin/dockerd" /usr/sbin && ln -s "$1"/plugins/* "$plugins"
			cp "$1"/root/usr/lib/systemd/system/docker.s* "$1/root/usr/lib/systemd/system/containerd.service" /etc/systemd/system
			echo 'DOCKER_OPTS=--feature=containerd-snapshotter=true' >/etc/default/docker
			systemctl daemon-reload
			systemctl enable --now containerd docker
		fi
		usermod -aG docker deploy
		docker info
	END
		die "Docker does not start on $1: $(tail "$work/docker-$1.log")"
}

# give_image MACHINE IMAGE: a machine reaches no registry and no mirror. So HAProxy and PostgreSQL come with what hacc's Dockerfiles ask for.
give_image() {
	local image=$2 archive
	# Docker refuses two builds of one name at once.
	if [ "${image%:*}" = haproxy ]; then
		image=hacc-pkg/$2
		flock "$work/build.lock" docker build --quiet -t "$image" - >/dev/null 2>"$work/docker.log" <<-END || die "no $image: $(tail "$work/docker.log")"
			FROM $2
			USER root
			RUN apt-get update && apt-get install -y --no-install-recommends keepalived iproute2 socat iputils-arping && rm -r /etc/apt/sources.list*
			USER haproxy
		END
	elif [ "${image%:*}" = postgres ]; then
		image=hacc-pkg/$2
		with_patroni "$2" | flock "$work/build.lock" docker build --quiet -t "$image" - >/dev/null 2>"$work/docker.log" || die "no $image: $(tail "$work/docker.log")"
	fi
	# Saved once, and not piped through `docker exec`, which takes more processor time than the load.
	archive=$work/image-$(docker image inspect -f "$image {{.RootFS.Layers}} {{json .Config}}" "$image" | cksum | tr ' ' -).tar
	{ flock 9 && { [ -e "$archive" ] || docker save -o "$archive" "$image"; }; } 9>"$work/build.lock" || die "$image cannot be saved"
	docker --host "unix:///proc/$(docker inspect -f '{{.State.Pid}}' "$lab-$1")/root/run/docker.sock" load -i "$archive" >/dev/null
	on "$1" docker tag "$image" "$2"
	on "$1" sync -f /var/lib/docker
}
