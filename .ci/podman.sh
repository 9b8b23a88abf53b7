# shellcheck shell=bash
# Installs podman, makes the image $base, and starts a registry on $port. Call make_work first.
# Needs root on Debian, and no public registry: the base image consists of Debian's packages and this machine's .NET.
export CONTAINERS_CONF="${work:?}/containers.conf"
needed=(podman runc podman-compose iptables netavark aardvark-dns catatonit docker-registry debootstrap)
if ! dpkg -s "${needed[@]}" >/dev/null 2>&1; then
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends "${needed[@]}" >/dev/null
fi
cat >"$CONTAINERS_CONF" <<CONF
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=1000:1000"]
dns_options = ["no-aaaa", "timeout:1", "attempts:5"] # podman's name server sometimes doesn't answer
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
[engine.runtimes]
runc = ["$(command -v runc)"]
CONF
export DISABLE_HC_SYSTEMD=true # for the health checks of deploy/compose

# The base image also stands in for the image of Redis.
base="localhost/orca-base:$(dotnet --list-runtimes | sed -nE 's/^Microsoft.NETCore.App (\S+).*/\1/p' | tail -1)"
if ! podman image exists "$base"; then
  echo "making the base image"
  dotnet="$(dirname "$(readlink -f "$(command -v dotnet)")")"
  # shellcheck source=/dev/null
  quietly debootstrap --variant=minbase --include=ca-certificates,openssl,redis-server \
    "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$work/root"
  mkdir "$work/root/usr/share/dotnet"
  cp -r "$dotnet/dotnet" "$dotnet/host" "$dotnet/shared" "$work/root/usr/share/dotnet/"
  ln -s /usr/share/dotnet/dotnet "$work/root/usr/bin/dotnet"
  chroot "$work/root" useradd --uid 1654 --create-home app
  rm -rf "$work/root"/var/{cache/apt,lib/apt}/*
  import() { tar -C "$work/root" -c . | podman import --change "ENV PATH=/usr/sbin:/usr/bin:/sbin:/bin" "$@"; }
  quietly import - "$base"
  quietly import --change 'ENTRYPOINT ["sh", "-c", "exec \"$@\" --protected-mode no", "--"]' - docker.io/library/redis:8
fi

port=$((20000 + RANDOM % 10000))
echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $work/registry } }, http: { addr: '127.0.0.1:$port' } }" >"$work/registry.yml"
serve "$work/registry.log" "$port" docker-registry serve "$work/registry.yml"
