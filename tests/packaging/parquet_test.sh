#!/usr/bin/env bash
# usage: parquet_test.sh BUILD_FOLDER ENVIRONMENT
# Runs parquet_test.py in a virtual environment of its own, which it makes if there is none.
set -euo pipefail

python=$2/bin/python
install() {
  [[ -x $python ]] || python3 -m venv "$1"
  "$python" -m pip install --quiet --disable-pip-version-check pyarrow
}
if ! "$python" -c "import pyarrow" 2>/dev/null && ! install "$2"; then
  echo "pyarrow cannot be installed, so Parquet cannot be tested"
  [[ ${CI-} == true ]] && exit 1 || exit 77
fi
exec "$python" "$(dirname "${BASH_SOURCE[0]}")/parquet_test.py" "$1"
