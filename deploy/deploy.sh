#!/bin/sh
# Copies a WAR to one host after the other, and runs `session-mesh tomcat deploy` there with the
# flags that follow it. It stops at the first host that refuses the release, or takes it back.
#
#   hosts="10.0.0.5 10.0.0.6" sh deploy.sh shop.war
#
#   hosts  the machines, as ssh names them
#   pause  the seconds that the balancer needs to take a host back; default: 6
#   wait   the seconds that a release may take to serve, as with --wait; default: 120
#   sudo   yes, to run session-mesh through sudo
#
# ssh gets this script's input. In a job that is piped to a shell, add </dev/null.
# See docs/guides/TOMCAT.md#deploy-a-new-version
set -fu

hosts=${hosts-}
pause=${pause:-6}
wait=${wait-}
sudo=${sudo:-no}
deployed=

if_off="Leave a machine that is off out of hosts. If that leaves one host, the deploy needs --force, and can interrupt its users."

stop() {
  printf 'Stopped, because %s\n' "$*" >&2
  [ -z "$deployed" ] || printf 'The new release is on:%s\n' "$deployed" >&2
  exit 1
}

# ssh gives its words to the host's shell.
quoted() {
  printf "'%s'" "$(printf '%s\n' "$1" | sed "s/'/'\\\\''/g")"
}

count=0
for host in $hosts; do count=$((count + 1)); done
[ $count -gt 0 ] || stop 'hosts is not set. Name the machines, as in: export hosts="10.0.0.5 10.0.0.6"'
[ $# -gt 0 ] || stop "no WAR is named. Name one, as in: sh deploy.sh shop.war"
[ -f "$1" ] || stop "$1 is no file. Name the WAR first, and then the flags."
case $pause in *[!0-9]*) stop "pause is \"$pause\". Give it in whole seconds, as in: pause=6" ;; esac
case $wait in *[!0-9]*) stop "wait is \"$wait\". Give it in whole seconds, as in: wait=300" ;; esac
case $sudo in
  yes | true | 1) program="sudo -n session-mesh" ;;
  no | false | 0) program=session-mesh ;;
  *) stop "sudo is \"$sudo\". Set it to yes or no." ;;
esac

# scp would take a name with a colon for that of a host.
case $1 in /*) war=$1 ;; *) war=./$1 ;; esac
shift
command="$program tomcat deploy $(quoted "./${war##*/}")"
for flag; do
  command="$command $(quoted "$flag")"
  case $flag in --wait | --wait=*) wait= ;; esac
done
command=$command${wait:+ --wait $wait}

for host in $hosts; do
  address=${host##*@}
  case $address in *:*:*) target="${host%"$address"}[$address]:" ;; *) target=$host: ;; esac
  scp "$war" "$target" || stop "the WAR was not copied to $host. $if_off"
  # shellcheck disable=SC2029 # Each word is quoted.
  ssh "$host" "$command" || stop "the deploy failed on $host."
  deployed="$deployed $host"
  sleep "$pause"
done
