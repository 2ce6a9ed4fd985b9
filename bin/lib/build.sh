# SPDX-License-Identifier: Apache-2.0
# What only a checkout needs: build what is missing or old. Sourced by java.sh.
. "$root/bin/lib/tools.sh"

project_version() {
  sed -n 's,^  <version>\(.*\)</version>.*,\1,p' "$root/pom.xml"
}

# project_commit: the commit of the checkout, with -dirty if files have changes. A copy without Git gets it from DUNLIN_COMMIT.
project_commit() {
  [ -z "${DUNLIN_COMMIT:-}" ] || { echo "$DUNLIN_COMMIT" && return; }
  git -C "$root" describe --always --dirty --abbrev=8 --exclude '*' 2>/dev/null || echo unknown
}

# The modules whose sources are in a module's jar and target/lib, as the POMs name them.
sources_of() {
  (cd "$root" && awk -F '[<>]' -v wanted="$1" '
    function visit(module,    names, i) {
      if (seen[module]++) return
      print module
      for (i = split(needs[module], names, " "); i > 0; i--) if (names[i] in home) visit(home[names[i]])
    }
    $2 == "module" {
      module = $3
      while ((getline < (module "/pom.xml")) > 0) {
        if (/^  <artifactId>/) home[$3] = module
        if ($2 == "dependency" || /<scope>(test|provided)</) name = ""
        if (/<artifactId>dunlin-/) name = $3
        if ($2 == "/dependency") needs[module] = needs[module] " " name
      }
    }
    END { visit(wanted) }' pom.xml)
}

# Whether a module was packaged after the last change of its sources. `.built` says when a build of ours began; a package made
# by Maven alone has no such mark, and then the age of its jar counts.
is_fresh() {
  mark="$root/$1/target/.built"
  if [ ! -f "$mark" ]; then
    mark=
    for jar in "$root/$1/target"/dunlin-*.jar; do
      [ -f "$jar" ] && mark=$jar
    done
  fi
  [ -n "$mark" ] && [ -d "$root/$1/target/lib" ] || return 1
  paths=pom.xml
  for source in $(sources_of "$1"); do
    paths="$paths $source/pom.xml $source/src/main"
  done
  # shellcheck disable=SC2086
  [ -z "$(cd "$root" && find $paths -newer "$mark" -print 2>/dev/null | head -n 1)" ]
}

all_fresh() {
  for each in "$@"; do
    is_fresh "$each" || return 1
  done
}

# build_if_stale MODULE...: packages them, without tests, when one of them is missing or older than its sources.
# Only one build runs at a time; others wait for it and then find nothing to do.
build_if_stale() {
  if [ "${DUNLIN_NO_BUILD:-}" = 1 ] || all_fresh "$@"; then
    return 0
  fi
  mkdir -p "$root/.dunlin"
  (
    take_lock
    all_fresh "$@" && exit 0
    jdk=$(find_jdk) || exit 1
    echo "dunlin: building $* (once, and after a change of the sources) ..." >&2
    log="$root/.dunlin/build.log"
    began="$root/.dunlin/build.began"
    touch "$began"
    modules=$(echo "$*" | tr ' ' ',')
    # The progress messages must not inherit the lock, or it would outlive the build.
    (
      waited=0
      while sleep 20 >/dev/null 2>&1; do
        waited=$((waited + 20))
        echo "dunlin: still building ($waited s; $log) ..." >&2
      done
    ) 9>&- &
    teller=$!
    trap 'kill "$teller" 2>/dev/null || :' EXIT
    trap 'exit 130' INT TERM
    if ! (cd "$root" && JAVA_HOME="$jdk" MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" \
      mvn -q -B -T2 -Dmaven.test.skip=true -Dspotless.check.skip=true -Dstyle.color=never -Ddunlin.commit="$(project_commit)" \
      -pl "$modules" -am package >"$log" 2>&1); then
      tail -n 30 "$log" >&2
      echo "dunlin: the build failed; the whole log is in $log" >&2
      exit 1
    fi
    for each in "$@"; do
      # What changed while the build ran is newer than this.
      touch -r "$began" "$root/$each/target/.built"
    done
  ) 9>"$root/.dunlin/build.lock"
}

# maven_jar GROUP ARTIFACT VERSION [CLASSIFIER]: prints the path of a developer's tool, which it downloads once.
maven_jar() (
  jar=$root/target/tools/$2-$3${4:+-$4}.jar
  [ -f "$jar" ] || mvn -B -q -N -f "$root/pom.xml" dependency:copy "-Dartifact=$1:$2:$3:jar${4:+:$4}" \
    "-DoutputDirectory=${jar%/*}" >&2 || exit 1
  printf '%s\n' "$jar"
)
