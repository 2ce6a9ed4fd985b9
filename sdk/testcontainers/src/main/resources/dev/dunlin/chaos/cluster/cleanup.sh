#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Removes what one chaos run created: processes, containers, Kubernetes namespaces, mounts, network namespaces, interfaces, and the run's folder.
#
#   cleanup.sh watch DIR   waits until standard input ends or is silent for 20 s (the JVM died or hangs), then cleans up
#   cleanup.sh now DIR     cleans up
#
# DIR/resources lists what to remove. A process is ended only if its start time is the noted one: pids are reused.
set -u
mode=$1
dir=$2
trap '' INT TERM HUP

if [[ $mode == watch ]]; then
    while IFS= read -r -t 20 _; do :; done
fi

same_process() { # pid start-ticks
    local stat fields
    stat=$(cat "/proc/$1/stat" 2>/dev/null) || return 1
    read -r -a fields <<<"${stat##*) }"
    [[ ${fields[19]} == "$2" && ${fields[0]} != Z ]]
}

kill_tree() {
    local children child
    children=$(cat "/proc/$1"/task/*/children 2>/dev/null)
    kill -KILL "$1" 2>/dev/null
    for child in $children; do
        kill_tree "$child"
    done
}

# A frozen file system blocks the end of its writers, and would outlive its mount.
unmount() {
    for _ in {1..100}; do
        grep -qF "/${dir##*/}/$1 " /proc/self/mounts || return 0
        fsfreeze -u "$dir/$1" 2>/dev/null
        umount "$dir/$1" 2>/dev/null || sleep 0.1
    done
    echo "cannot unmount $dir/$1"
    return 1
}

# A daemon that no longer answers was a temporary one, and has taken its containers with it.
remove_containers() {
    local label=label=dunlin.chaos.run=${dir##*-} containers networks
    for _ in {1..20}; do
        containers=$(docker -H "$1" ps -aq --filter "$label") || return 0
        networks=$(docker -H "$1" network ls -q --filter "$label") || return 0
        [[ -n $containers$networks ]] || return 0
        xargs -r docker -H "$1" rm -fv <<<"$containers" && xargs -r docker -H "$1" network rm <<<"$networks" && continue
        sleep 0.5
    done
    return 1
}

left=0
if [[ -f $dir/resources ]]; then
    while read -r kind name start; do
        case $kind in
            pid) same_process "$name" "$start" && kill_tree "$name" ;;
            mount) grep -qF "/${dir##*/}/$name " /proc/self/mounts && fsfreeze -u "$dir/$name" 2>/dev/null ;;
        esac
    done <"$dir/resources"
    while read -r kind name start; do
        [[ $kind == pid ]] || continue
        for _ in {1..100}; do
            same_process "$name" "$start" || break
            sleep 0.05
        done
        if same_process "$name" "$start"; then
            echo "process $name does not end" && left=1
        fi
        # libfaketime removes these only when its process ends normally.
        grep -qsv ") Z " "/proc/$name/stat" ||
            rm -f "/dev/shm/faketime_shm_$name" "/dev/shm/sem.faketime_sem_$name"
    done <"$dir/resources"
    # A namespace takes its own ends of the wires with it; only then can the host's ends be judged.
    while read -r kind name config; do
        case $kind in
            # Kubernetes finishes the deletion by itself. A cluster that no longer answers must not block later runs.
            kubernetes) KUBECONFIG=$config timeout 20 kubectl delete namespace "$name" --ignore-not-found --wait=false </dev/null ;;
            docker) remove_containers "$name" || left=1 ;;
            mount) unmount "$name" || left=1 ;;
            netns) [[ ! -e /run/netns/$name ]] || ip netns del "$name" || left=1 ;;
            link) ip link show "$name" &>/dev/null && { ip link del "$name" || ! ip link show "$name" &>/dev/null || left=1; } ;;
        esac
    done <"$dir/resources"
fi
[[ $left == 0 ]] && rm -rf -- "$dir"
exit $left
