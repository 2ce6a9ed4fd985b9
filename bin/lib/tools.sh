# SPDX-License-Identifier: Apache-2.0
# Finds the JDK and the Maven that build a checkout, or downloads those of tools.list. Sourced by build.sh.
#
# DUNLIN_MIRROR    a URL or a directory that has the files of tools.list, instead of the upstream sites

tools=$user_cache/tools
PATH=$tools/maven/bin:$PATH

# Error Prone and the formatter depend on the compiler's internals, so a later JDK will not do.
can_build() {
  [ -x "$1/bin/javac" ] && can_run "$1" && [ "$feature" = 25 ]
}

# Prints the home of a JDK 25, and makes sure that `mvn` can be called. Asks before it downloads either.
find_jdk() {
  lacking=
  first_java can_build >/dev/null || lacking="a JDK 25"
  command -v mvn >/dev/null 2>&1 || lacking="${lacking:+$lacking and }Maven"
  if [ -n "$lacking" ]; then
    echo "dunlin: the build needs $lacking, which this machine does not have." >&2
    require_jdk_on_mac || return 1
    answer=no
    if [ -t 0 ] && [ -t 2 ]; then
      printf 'Download to %s (150 MB at most)? [Y/n] ' "$tools" >&2
      read -r answer || answer=no
    fi
    case $answer in
      '' | [Yy] | [Yy]es) get_tools || return 1 ;;
      *)
        echo "This downloads what is missing to $tools:  $root/bin/dev tools" >&2
        return 1
        ;;
    esac
  fi
  first_java can_build
}

# tools.list pins no JDK for macOS. Homebrew's cask installs one where first_java finds it.
require_jdk_on_mac() {
  if ! first_java can_build >/dev/null && [ "$(uname -s)" = Darwin ]; then
    echo "On macOS, install the JDK, then run this command again:  brew install --cask temurin@25" >&2
    return 1
  fi
}

get_tools() {
  require_jdk_on_mac || return 1
  first_java can_build >/dev/null || download "jdk-$(uname -s)-$(uname -m)" "$tools/jdk" || return 1
  JAVA_HOME=$(first_java can_build) mvn -B --version 2>/dev/null | grep -qE '^Apache Maven (3\.[1-9][0-9]|[4-9])' || download maven "$tools/maven"
}

# Prints the home of the JDK from which the image and the packages get their runtime. On Linux only.
find_jdk_to_ship() {
  if [ -z "${DUNLIN_JAVA_HOME:-}" ]; then
    pinned "jdk-Linux-$(uname -m)" && return 0
    echo "dunlin: using this machine's JDK instead; set DUNLIN_JAVA_HOME to do so without a download" >&2
  fi
  find_jdk
}

# pinned NAME: prints the directory of a Java of tools.list, and downloads it the first time. A new checksum gives a new directory.
pinned() {
  pinned_home=$tools/$1-$(grep "^$1 " "$root/bin/lib/tools.list" | cut -d ' ' -f 2)
  [ -d "$pinned_home" ] || download "$1" "$pinned_home" || return 1
  printf '%s\n' "$pinned_home"
}

# download NAME DIRECTORY: unpacks an archive of tools.list as DIRECTORY, once it has the right checksum.
download() (
  refuse() {
    echo "dunlin: $*" >&2
    exit 1
  }
  pin=$(grep "^$1 " "$root/bin/lib/tools.list") || refuse "there is no download of $1; install a JDK 25 and point DUNLIN_JAVA_HOME at it"
  pin=${pin#* }
  wanted=${pin% *}
  url=${pin#* }
  [ -z "${DUNLIN_MIRROR:-}" ] || url=${DUNLIN_MIRROR%/}/${url##*/}
  { mkdir -p "${2%/*}" && work=$(mktemp -d "$2.XXXXXX"); } || refuse "cannot write to ${2%/*}; point XDG_CACHE_HOME at a directory of yours"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT TERM

  echo "dunlin: getting $url ..." >&2
  if [ -d "${DUNLIN_MIRROR:-}" ]; then
    cp "$url" "$work/archive"
  elif command -v curl >/dev/null 2>&1; then
    curl -fsSL --retry 2 --connect-timeout 20 --speed-time 60 --max-filesize 500000000 -o "$work/archive" "$url"
  elif command -v wget >/dev/null 2>&1; then
    wget -nv -t 3 -T 60 -O "$work/archive" "$url"
  else
    refuse "downloads need curl or wget (Debian: sudo apt install curl)"
  fi || refuse "the download failed; try again, or put ${url##*/} in a directory and point DUNLIN_MIRROR at that"

  found=$(sha256sum "$work/archive" 2>/dev/null || shasum -a 256 "$work/archive")
  [ "${found%% *}" = "$wanted" ] || refuse "$url has the SHA-256 ${found%% *} instead of $wanted, so it was discarded; try another DUNLIN_MIRROR"
  mkdir "$work/files" && tar -xzf "$work/archive" -C "$work/files" --strip-components=1 --no-same-owner && rm -rf "$2" && mv "$work/files" "$2"
)
