# shellcheck shell=bash
# Starts Debian's brokers on loopback, with their files in $work.
install_missing rabbitmq-server mosquitto

# start_rabbit: sets its address $amqp and its process $rabbit. A later call restarts it with the same files.
start_rabbit() {
  local home="${work:?}/rabbit"
  if [ ! -d "$home" ]; then
    mkdir "$home"
    read -r amqp_port epmd_port node_port <<<"$(free_ports 3)"
    # shellcheck disable=SC2034
    amqp="amqp://127.0.0.1:$amqp_port"
    printf '%s\n' "listeners.tcp.1 = 127.0.0.1:$amqp_port" 'distribution.listener.interface = 127.0.0.1' >"$home/rabbitmq.conf"
    # Erlang would start this as a daemon, which outlives the script.
    serve "$home/epmd.log" "$epmd_port" epmd -address 127.0.0.1 -port "$epmd_port"
  fi
  # With RUNNING_UNDER_SYSTEMD, the start script replaces itself with the broker, so the job is the process to kill.
  serve "$home/output.log" "$amqp_port" env HOME="$home" RUNNING_UNDER_SYSTEMD=true \
    ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_PORT="$epmd_port" ERL_AFLAGS='-kernel inet_dist_use_interface {127,0,0,1}' \
    RABBITMQ_NODENAME=orca@localhost RABBITMQ_DIST_PORT="$node_port" RABBITMQ_CONFIG_FILE="$home/rabbitmq.conf" \
    RABBITMQ_MNESIA_BASE="$home/data" RABBITMQ_LOG_BASE="$home" RABBITMQ_ENABLED_PLUGINS_FILE="$home/plugins" \
    /usr/lib/rabbitmq/bin/rabbitmq-server
  # shellcheck disable=SC2034
  rabbit=$!
}

# lacks_queue NAME
lacks_queue() {
  HOME="$work/rabbit" ERL_EPMD_PORT="$epmd_port" /usr/lib/rabbitmq/bin/rabbitmqctl --node orca@localhost list_queues >"$work/queues.txt" &&
    ! grep -qF "$1" "$work/queues.txt"
}

# start_mosquitto: sets its port $mqtt. Without a configuration file, it listens only on loopback.
start_mosquitto() {
  mqtt="$(free_ports 1)"
  serve "$work/mosquitto.log" "$mqtt" mosquitto -p "$mqtt"
}
