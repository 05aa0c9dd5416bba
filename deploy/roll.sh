#!/bin/sh
# Runs a command on one host after the other, and waits after each until it serves again. It does
# not stop the last host that serves, unless that is the only one in the list.
#
#   hosts="10.0.0.5 10.0.0.6" sh roll.sh systemctl restart tomcat10
#
#   hosts  the machines, as ssh names them
#   page   what is asked of each host: a path, or :PORT/PATH; default: the readiness route
#   site   the Host header, if the site is not the proxy's first
#   pause  the seconds that the balancer needs to take a host back; default: 6
#
# See docs/guides/TOMCAT.md#verify
set -fu

hosts=${hosts-}
page=${page:-/META-INF/session-mesh/ready}
site=${site-}
pause=${pause:-6}
tries_max=120

stop() {
  printf 'Stopped, because %s\n' "$*" >&2
  exit 1
}

# Succeeds if the host serves, and fails if it is down. If it cannot tell, the script ends.
serves() {
  address=${1##*@}
  case $address in *:*:*) address="[$address]" ;; esac
  url=http://$address$page
  # -q ignores ~/.curlrc.
  status=$(curl -q -gs --noproxy '*' --connect-timeout 5 -m 30 ${site:+-H "Host: $site"} \
    -o /dev/null -w '%{http_code}' "$url")
  code=$?
  case $code:$status in
    0:2??) return 0 ;;
    0:5??) why="$url answers $status" ;;
    7:*) why="$url accepts no connection" ;;
    28:*) why="$url does not answer in time" ;;
    # A proxy answers so with or without its Tomcat.
    0:3?? | 0:401 | 0:403) stop "$url answers $status. Exempt that path, or set page." ;;
    0:*) stop "$url answers $status. Set site to the site's name, or page to a page that it has." ;;
    *) stop "curl fails with exit code $code for $url. Check hosts and page." ;;
  esac
  return 1
}

require_another() {
  serving=
  reasons=
  for other in $hosts; do
    if serves "$other"; then serving=${serving:+$serving }$other; else reasons="$reasons$why. "; fi
  done
  [ "$count" -gt 1 ] || return 0
  [ -n "$serving" ] ||
    stop "no host serves. ${reasons}Check site and page. If all are down, list one at a time in hosts."
  for other in $serving; do [ "$other" = "$1" ] || return 0; done
  stop "only $1 serves. ${reasons}Repair another host first, or list only $1 in hosts to interrupt its users."
}

await() {
  tries=0
  until serves "$1"; do
    tries=$((tries + 1))
    [ $tries -le $tries_max ] || stop "$1 does not serve after the command: $why."
    sleep 1
  done
}

count=0
for host in $hosts; do count=$((count + 1)); done
[ $count -gt 0 ] || stop 'hosts is not set. Name the machines, as in: export hosts="10.0.0.5 10.0.0.6"'
[ -n "$*" ] || stop "no command is named. Name one, as in: sh roll.sh systemctl restart tomcat10"
case $pause in *[!0-9]*) stop "pause is \"$pause\". Give it in whole seconds, as in: pause=6" ;; esac
case $page in /* | :*) ;; *) stop "page is \"$page\". Begin it with a slash, or with :PORT." ;; esac

for host in $hosts; do
  require_another "$host"
  # shellcheck disable=SC2029 # The host's shell reads the command, so that it can have several parts.
  ssh "$host" "$*" || stop "the command failed on $host. Leave a machine that is off out of hosts."
  await "$host"
  sleep "$pause"
done
