# shellcheck shell=bash disable=SC2034 # await reads $interval.
# A Kubernetes cluster with one node. It needs $work and $logs.
# It has separate namespaces and cgroups, no route to the machine's network, and its files in memory. So it changes nothing on the machine.
node=10.244.0.1 cgroups=() interval=1

# isolated COMMAND…: runs the command in new namespaces. All that it has started ends with it.
isolated() {
  local controllers path folder map
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    # In version 2, a cgroup with processes can't pass its controllers on, unless it's the root.
    cgroups=("$(mktemp -d /sys/fs/cgroup/orca-XXXXXX)")
  else
    while IFS=: read -r _ controllers path; do
      folder="/sys/fs/cgroup/${controllers#name=}$path"
      [ -n "$controllers" ] || continue
      cgroups+=("$(mktemp -d "$folder/orca-XXXXXX")")
      [ "$controllers" != cpuset ] || cp "$folder"/cpuset.{cpus,mems} "${cgroups[-1]}"
    done </proc/self/cgroup
  fi

  # The kubelet accepts read-only kernel settings only in a user namespace. This one has the same IDs as the machine.
  unshare --user sleep infinity & holder=$!
  await "a user namespace" grep -qx sleep "/proc/$holder/comm"
  for map in uid_map gid_map; do echo "0 0 65536" >"/proc/$holder/$map"; done
  (
    for folder in "${cgroups[@]}"; do
      echo "$BASHPID" >"$folder/cgroup.procs"

      # By default, all processes of a cgroup together get as much processor time as one other program.
      [ ! -e "$folder/cpu.shares" ] || echo 10240 >"$folder/cpu.shares"
      [ ! -e "$folder/cpu.weight" ] || echo 1000 >"$folder/cpu.weight"
    done
    exec nsenter --user --target "$holder" unshare --net --mount --pid --uts --ipc --cgroup --fork --kill-child --mount-proc "$@"
  ) &
  namespaces=$!
  wait "$namespaces"
}

# remove_cluster: ends what 'isolated' has started, and removes its cgroups.
remove_cluster() {
  local process folder deadline=$((SECONDS + 60))
  for process in $(jobs -pr | grep -x -e "${namespaces:-}" -e "${holder:-}"); do
    { kill -KILL "$process" && wait "$process"; } 2>/dev/null || true
  done
  for folder in "${cgroups[@]}"; do
    until find "$folder" -depth -type d -delete 2>/dev/null; do
      [ "$SECONDS" -lt "$deadline" ] || { echo "Can't remove $folder." >&2; return 1; }
      sleep 0.5
    done
  done
}

# The other functions run inside 'isolated'.
prepare_machine() {
  local controllers folder
  [ "$$" -eq 1 ] || fail "The cluster needs separate namespaces."
  hostname node
  ip link set lo up
  ip link add pods type bridge
  ip address add "$node/24" dev pods
  ip link set pods up
  sysctl --quiet --write net.ipv4.ip_forward=1 # only for this namespace

  # The kubelet would change how the kernel handles memory and panics.
  mount --no-mtab --bind --read-only /proc/sys /proc/sys
  mount --no-mtab --types sysfs --read-only sysfs /sys
  for folder in /run /var/lib /var/log; do mount --no-mtab --types tmpfs --options mode=755 tmpfs "$folder"; done

  # These mounts show only the cluster's cgroups.
  if [ "$(cat /proc/self/cgroup)" = 0::/ ]; then
    mount --types cgroup2 cgroup2 /sys/fs/cgroup
    mkdir /sys/fs/cgroup/servers
    echo 1 >/sys/fs/cgroup/servers/cgroup.procs
  else
    mount --types tmpfs tmpfs /sys/fs/cgroup
    while IFS=: read -r _ controllers _; do
      [ -n "$controllers" ] || continue
      mount --mkdir --types cgroup --options "${controllers/name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
    done </proc/self/cgroup
  fi
  mount --make-rshared /
}

start_daemon() { { "$@" &>"${logs:?}/$1.log" || fail "$1 has ended: $(tail -n 3 "$logs/$1.log")"; } & }

start_api_server() {
  local token
  token="$(openssl rand -hex 16)"
  openssl genrsa -out accounts.key 2048 2>/dev/null
  echo "$token,admin,1,system:masters" >tokens.csv
  export KUBECONFIG="${work:?}/kubeconfig" KUBECACHEDIR="$work/cache"
  cat >"$KUBECONFIG" <<YAML
clusters: [{ name: test, cluster: { server: "https://$node:6443", certificate-authority: certs/apiserver.crt } }]
users: [{ name: admin, user: { token: "$token" } }]
contexts: [{ name: test, context: { cluster: test, user: admin } }]
current-context: test
YAML
  start_daemon etcd --data-dir /var/lib/etcd
  start_daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address "$node" --cert-dir certs \
    --token-auth-file tokens.csv --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
    --service-account-issuer https://localhost --service-cluster-ip-range 10.96.0.0/24 --kubelet-preferred-address-types InternalIP
  await "the API server" kubectl get --raw /readyz
}

start_controllers() {
  local options=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0)
  start_daemon kube-controller-manager "${options[@]}" --service-account-private-key-file accounts.key --root-ca-file certs/apiserver.crt \
    --flex-volume-plugin-dir /var/lib/volume-plugins
  start_daemon kube-scheduler "${options[@]}"
}

# start_node ARCHIVE: starts the node, with the images in this archive. One of them must be localhost/orca-pause.
start_node() {
  local image
  mkdir networks
  cat >networks/pods.conflist <<JSON
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [{ "type": "bridge", "bridge": "pods",
  "ipam": { "type": "host-local", "subnet": "${node%.*}.0/24", "gateway": "$node", "routes": [{ "dst": "0.0.0.0/0" }] } }] }
JSON
  cat >containerd.toml <<TOML
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/orca-pause:latest"
restrict_oom_score_adj = true # If memory runs out, the machine's other programs must not be killed before the pods.
disable_apparmor = true       # Its profile would stay in the kernel.
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$work/networks" }
TOML
  cat >kubelet.yaml <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: { KubeletInUserNamespace: true }
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
failSwapOn: false
failCgroupV1: false
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
clusterDNS: [$node]
clusterDomain: cluster.local
resolvConf: /dev/null
volumePluginDir: /var/lib/volume-plugins
YAML
  printf '.:53 {\n bind %s\n kubernetes cluster.local {\n  kubeconfig %s test\n }\n}\n' "$node" "$KUBECONFIG" >Corefile

  start_daemon containerd --config containerd.toml
  await containerd ctr version
  ctr --namespace k8s.io images import "$1" >/dev/null

  # podman calls an image without a registry localhost/NAME, and Kubernetes looks for docker.io/library/NAME.
  for image in $(ctr --namespace k8s.io images list --quiet | grep ^localhost/); do
    ctr --namespace k8s.io images tag "$image" "docker.io/library/${image#*/}" >/dev/null
  done
  start_daemon kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip "$node"
  await "the node" kubectl wait --for=condition=Ready node/node
  start_daemon kube-proxy --kubeconfig "$KUBECONFIG" --oom-score-adj 0 --iptables-localhost-nodeports=false --conntrack-max-per-core 0 \
    --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
  start_daemon coredns -conf Corefile
}

# add_volume NAME: offers a folder of root to one claim, as a cluster's provisioner would.
add_volume() {
  mkdir -p "/var/lib/volumes/$1"
  kubectl create --filename - <<YAML
apiVersion: v1
kind: PersistentVolume
metadata: { name: $1 }
spec:
  accessModes: [ReadWriteOnce]
  capacity: { storage: 1Gi }
  local: { path: /var/lib/volumes/$1 }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }] }] } }
YAML
}
