#!/usr/bin/env bash
# usage: with_package.sh ENVIRONMENT MODULE[==VERSION]|MODULE,MODULE... SCRIPT [ARGUMENT...]
# Runs a test in a virtual environment with these packages, which it installs if they are missing.
set -euo pipefail

python=$1/bin/python
install() {
  [[ -x $python ]] || python3 -m venv "$1"
  IFS=, read -ra packages <<<"$2"
  "$python" -m pip install --quiet --no-compile --disable-pip-version-check "${packages[@]}"
}
mkdir -p "$1"
exec 9>"$1/lock" && flock 9 # Tests that run at once may share an environment.
if ! "$python" -c "import ${2%%=*}" 2>/dev/null && ! install "$1" "$2"; then
  echo "$2 cannot be installed, so this test cannot run"
  [[ ${CI-} == true ]] && exit 1 || exit 77
fi
exec "$python" "${@:3}" 9>&-
