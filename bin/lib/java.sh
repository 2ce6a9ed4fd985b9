# SPDX-License-Identifier: Apache-2.0
# Shared by the launchers, in a checkout and in a package: find a Java and the jars, and start fast. Sourced by POSIX sh; expects $root.
#
# DUNLIN_JAVA_HOME     the Java to use: 25 or later, a JDK or a JRE
# DUNLIN_NO_BUILD=1    never build, run what is there
# DUNLIN_NO_CACHE=1    neither record nor use a class cache

# Every JVM here needs these: Netty and the off-heap store.
java_flags="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
user_cache=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/dunlin

is_package() {
  [ -f "$root/lib/SHA256SUMS" ]
}

is_package || . "$root/bin/lib/build.sh"

# first_java TEST: prints the home of the first Java that passes the test.
first_java() {
  for home in "${DUNLIN_JAVA_HOME:-}" "$root/java" "${JAVA_HOME:-}" /usr/lib/jvm/* /opt/java/* /opt/jdk* \
    "${HOME:-/nonexistent}"/.sdkman/candidates/java/* /Library/Java/JavaVirtualMachines/*/Contents/Home "$user_cache/tools/jdk"; do
    if [ -n "$home" ] && "$1" "$home"; then
      printf '%s\n' "$home"
      return 0
    fi
  done
  home=$(command -v java) || return 1
  while [ -L "$home" ]; do
    link=$(readlink "$home")
    case $link in /*) home=$link ;; *) home=${home%/*}/$link ;; esac
  done
  home=$(CDPATH='' cd -P "${home%/*}/.." && pwd) && "$1" "$home" && printf '%s\n' "$home"
}

# Waits for an exclusive lock on file descriptor 9, which holds until that is closed. macOS has Perl, but no flock.
take_lock() {
  if command -v flock >/dev/null 2>&1; then
    flock 9
  elif command -v perl >/dev/null 2>&1; then
    perl -MFcntl=:flock -e 'flock(STDOUT, LOCK_EX) or die "cannot lock: $!\n"' >&9
  fi
}

# Whether a folder holds a Java that runs Dunlin; sets $feature to its version. `java -version` would cost half as much as a start.
can_run() {
  [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
  feature=
  while IFS='"' read -r key value _; do
    if [ "$key" = JAVA_VERSION= ]; then
      feature=${value%%[!0-9]*}
      break
    fi
  done <"$1/release"
  [ "${feature:-0}" -ge 25 ]
}

# prepare MODULE...: builds the modules if need be, then sets $java_home, and for the first of them $class_path and the folder $libraries.
prepare() {
  if is_package; then
    own_cache=$root/cache
    libraries=$root/lib/$1
    set -- "$libraries"/*.jar
  else
    build_if_stale "$@"
    own_cache=$root/$1/target
    libraries=$root/$1/target/lib
    set -- "$root/$1/target"/dunlin-*.jar "$libraries"/*.jar
  fi
  if [ ! -f "$1" ]; then
    echo "dunlin: there is nothing to run in ${1%/*}; run it once without DUNLIN_NO_BUILD" >&2
    exit 1
  fi
  # Spelled out, because a class cache holds for one exact path.
  class_path=
  for jar in "$@"; do
    class_path=${class_path:+$class_path:}$jar
  done
  if ! java_home=$(first_java can_run); then
    echo "dunlin: Java 25 or later is needed, and none was found; install one, or point DUNLIN_JAVA_HOME at it" >&2
    exit 1
  fi
  if [ "${DUNLIN_JAVA_HOME:-$java_home}" != "$java_home" ]; then
    echo "dunlin: DUNLIN_JAVA_HOME ($DUNLIN_JAVA_HOME) is not a Java 25 or later; using $java_home" >&2
  fi
}

# class_cache PROGRAM ARGS...: prints the name of a file with the classes that a start needs, loaded ahead. It is recorded once, by running
# `java ARGS...`, and kept beside the jars or else in the user's cache. Without one, a start only takes longer. Call `prepare` first.
class_cache() {
  [ "${DUNLIN_NO_CACHE:-}" != 1 ] || return 0
  program=$1
  shift
  # A cache fits one Java, one set of jars and the options that it was recorded with.
  sums=
  ! is_package || sums=$root/lib/SHA256SUMS
  sum=$(cksum "$java_home/release" "$root/$program" "$root/bin/lib/java.sh" "$root/bin/lib/node.options" ${sums:+"$sums"} | cksum)
  cache=$own_cache/$program-${sum%% *}.aot
  if ! is_current && [ ! -w "$own_cache" ]; then
    # A cache is code, so root must not take it from the home of whoever called sudo.
    folder=$user_cache
    while [ ! -d "$folder" ]; do
      folder=$(dirname "$folder")
    done
    [ -O "$folder" ] && [ -w "$folder" ] || return 0
    cache=$user_cache/${cache##*/}
  fi
  is_current || ! can_record || record_cache "$@" || :
  [ ! -s "$cache" ] || printf '%s\n' "$cache"
}

# A recording runs several nodes in one process. If it failed for a low limit of open files or of memory, no later start would have a
# cache. An OOM kill may also end the whole container or unit. The node's launcher sets $memory_mib.
can_record() {
  [ "${memory_mib:-0}" -eq 0 ] || [ "$memory_mib" -ge 1024 ] || return 1
  # shellcheck disable=SC3045
  files_max=$(ulimit -Hn)
  [ "$files_max" = unlimited ] || [ "$files_max" -ge 1024 ]
}

is_current() {
  [ -r "$cache" ] || return 1
  for jar in "$own_cache"/dunlin-*.jar "$own_cache/lib" "$own_cache/lib"/*.jar; do
    [ ! "$jar" -nt "$cache" ] || return 1
  done
}

record_cache() (
  stem=${cache%-*}
  mkdir -p "${cache%/*}"
  exec 9>"$stem.lock"
  take_lock
  ! is_current || return 0
  echo "$program: preparing for fast starts (once) ..." >&2
  rm -f "$cache"
  # Each takes up to 60 MB. Two others stay, for those who switch between versions.
  # shellcheck disable=SC2012
  ls -t "$stem"-*.aot 2>/dev/null | tail -n +3 | while IFS= read -r old; do rm -f "$old"; done
  # No machine code: the JVM would run it unchecked on a CPU with fewer features, once the disk or image gets there (JDK-8350209).
  # A later Java may have dropped these diagnostic options.
  portable="-XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching"
  # shellcheck disable=SC2086
  if ! "$java_home/bin/java" -XX:AOTCacheOutput="$stem.new" $portable -Xlog:aot=off -Xlog:cds=off -cp "$class_path" "$@" </dev/null >"$stem.log" 2>&1 ||
    ! mv "$stem.new" "$cache"; then
    echo "$program: no class cache, so starts take longer. The reason is in $stem.log; to try again, remove $cache" >&2
    touch "$cache"
  fi
  rm -f "$stem.new" "$stem.new.config"
)
