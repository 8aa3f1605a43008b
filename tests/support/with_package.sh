#!/usr/bin/env bash
# usage: with_package.sh ENVIRONMENT MODULE[==VERSION] SCRIPT [ARGUMENT...]
# Runs a test in a virtual environment with one package, which it installs if it is missing.
set -euo pipefail

python=$1/bin/python
install() {
  [[ -x $python ]] || python3 -m venv "$1"
  "$python" -m pip install --quiet --no-compile --disable-pip-version-check "$2"
}
if ! "$python" -c "import ${2%%=*}" 2>/dev/null && ! install "$1" "$2"; then
  echo "$2 cannot be installed, so this test cannot run"
  [[ ${CI-} == true ]] && exit 1 || exit 77
fi
exec "$python" "${@:3}"
