#!/bin/sh
# Runs a command on one host after the other, and waits after each until it serves again. It does
# not stop the last host that serves, unless that is the only one in the list.
#
#   hosts="10.0.0.5 10.0.0.6" sh roll.sh systemctl restart tomcat10
#
#   hosts    the machines, as ssh names them
#   page     what is asked of each host: a path, :PORT/PATH, or https://SITE/PATH; default: the
#            readiness route
#   site     the Host header, if the site is not the proxy's first
#   pause    the seconds that the balancer needs to take a host back; default: 6
#   wait     the seconds that a host may take to serve again; default: 120 and the time that its
#            answers take, or 600 with reboots
#   reboots  yes, if the command reboots the host
#   sudo     yes, to run the command through sudo
#
# The command gets this script's input. In a job that is piped to a shell, add </dev/null.
# See docs/guides/TOMCAT.md#verify
set -fu

hosts=${hosts-}
page=${page:-/META-INF/session-mesh/ready}
site=${site-}
pause=${pause:-6}
wait=${wait-}
reboots=${reboots:-no}
sudo=${sudo:-no}

if_off="Leave a machine that is off out of hosts. If that leaves one host, its users are interrupted."

stop() {
  printf 'Stopped, because %s\n' "$*" >&2
  exit 1
}

# ssh gives its words to the host's shell.
quoted() {
  printf "'%s'" "$(printf '%s\n' "$1" | sed "s/'/'\\\\''/g")"
}

# Asks the machine at this address for the page.
ask() {
  case $1 in *:*:*) address="[$1]" ;; *) address=$1 ;; esac
  # An empty port in the target means that of the URL.
  case ${address##*]} in *:*) target=::$address ;; *) target=::$address: ;; esac
  case $page in
    /* | :*) url=http://$address$page asked=$url target= ;;
    *) url=$page asked="$page on $address" ;;
  esac
  # -q ignores ~/.curlrc.
  answer=$(curl -q -gs --noproxy '*' --connect-timeout 5 -m 30 ${site:+-H "Host: $site"} \
    ${target:+--connect-to "$target"} -o /dev/null -w '%{http_code} %{time_namelookup}' "$url")
  code=$?
  status=${answer%% *}
}

# Whether DNS lacks the name that was asked, or was too slow to deny it.
is_unresolved() {
  case $code:${answer#* } in 28:*[1-9]*) return 1 ;; 6:* | 28:*) ;; *) return 1 ;; esac
}

# Succeeds if the host serves, and fails if it is down. If it cannot tell, the script ends.
serves() {
  ask "${1##*@}"
  # Such a name may be an alias of ssh's configuration.
  if is_unresolved; then
    name=$(ssh -G "$1" </dev/null 2>/dev/null | sed -n 's/^hostname //p')
    [ "${name:-${1##*@}}" = "${1##*@}" ] || ask "$name"
  fi
  case $code:$status in
    0:2??) return 0 ;;
    0:5??) why="$asked answers $status" ;;
    7:*) why="$asked accepts no connection" ;;
    28:*) why="$asked does not answer in time" ;;
    # A proxy answers so with or without its Tomcat.
    0:3?? | 0:401 | 0:403)
      stop "$asked answers $status. Exempt that path, or set page, which may be an https URL." ;;
    0:*) stop "$asked answers $status. Set site to the site's name, or page to a page that it has." ;;
    60:*) stop "curl does not trust the certificate of $asked. Check the name in page, or set CURL_CA_BUNDLE." ;;
    *) stop "curl fails with exit code $code for $asked. Check hosts and page." ;;
  esac
  return 1
}

require_another() {
  serving=
  reasons=
  for other in $hosts; do
    if serves "$other"; then serving=${serving:+$serving }$other; else reasons="$reasons$why. "; fi
  done
  if [ "$count" = 1 ]; then
    echo "Only $1 is in hosts. If it is the last host that serves, its users are interrupted." >&2
    return 0
  fi
  [ -n "$serving" ] ||
    stop "no host serves. ${reasons}Check site and page. If all are down, list one at a time in hosts."
  for other in $serving; do [ "$other" = "$1" ] || return 0; done
  stop "only $1 serves. ${reasons}Repair another host first, or list only $1 in hosts to interrupt its users."
}

# Repeats a test of a host, with a second between the tries.
await() {
  tries=0
  start=$(date +%s)
  until "$@"; do
    tries=$((tries + 1))
    # The tries end the wait if the clock is set back.
    [ $tries -le "${wait:-120}" ] || return 1
    [ -z "$wait" ] || [ $(($(date +%s) - start)) -lt "$wait" ] || return 1
    sleep 1
  done
}

# A host that goes down may leave its connections open.
brief_ssh() {
  ssh -o ConnectTimeout=10 -o ServerAliveInterval=10 "$@"
}

# Fails unless it prints an id. A login script may print other lines.
boot_id() {
  brief_ssh "$1" cat /proc/sys/kernel/random/boot_id </dev/null | grep -E '^[0-9a-f-]{36}$'
}

has_rebooted() {
  new_boot=$(boot_id "$1" 2>/dev/null) && [ "$new_boot" != "$old_boot" ]
}

run_and_reboot() {
  old_boot=$(boot_id "$1") || stop "$1 does not tell its boot id. $if_off"
  # The reboot may end the connection, or the command by a signal.
  brief_ssh "$1" "$command" || [ $? -gt 128 ] || stop "the command failed on $1."
  await has_rebooted "$1" ||
    stop "$1 is not back from a reboot after $wait s. Raise wait if it only boots slowly."
}

count=0
for host in $hosts; do count=$((count + 1)); done
[ $count -gt 0 ] || stop 'hosts is not set. Name the machines, as in: export hosts="10.0.0.5 10.0.0.6"'
[ -n "$*" ] || stop "no command is named. Name one, as in: sh roll.sh systemctl restart tomcat10"
case $pause in *[!0-9]*) stop "pause is \"$pause\". Give it in whole seconds, as in: pause=6" ;; esac
case $wait in *[!0-9]*) stop "wait is \"$wait\". Give it in whole seconds, as in: wait=300" ;; esac
case $page in
  /* | :* | https://?* | http://?*) ;;
  *) stop "page is \"$page\". Begin it with a slash, with :PORT, or with https://." ;;
esac
case $reboots in
  yes | true | 1) reboots=yes wait=${wait:-600} ;;
  no | false | 0) ;;
  *) stop "reboots is \"$reboots\". Set it to yes or no." ;;
esac
case $sudo in
  yes | true | 1) command="sudo -n sh -c $(quoted "$*")" ;;
  no | false | 0) command=$* ;;
  *) stop "sudo is \"$sudo\". Set it to yes or no." ;;
esac

for host in $hosts; do
  require_another "$host"
  if [ "$reboots" = yes ]; then
    run_and_reboot "$host"
  else
    # shellcheck disable=SC2029 # The host's shell reads the command, so that it can have several parts.
    ssh "$host" "$command" || stop "the command failed on $host. $if_off"
  fi
  await serves "$host" ||
    stop "$host does not serve after the command: $why. Raise wait if it only starts slowly."
  sleep "$pause"
done
