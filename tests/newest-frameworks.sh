# shellcheck shell=bash
# Makes the tests run the newest frameworks that 'tests/install --long' has got: those of Debian 13, and the Django of conda-forge.
# The shorter runs keep those of this machine, so both the old and the new versions are tested.
tools=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)/artifacts/tools
export PATH=$tools/frameworks/bin:$tools/node/bin:$PATH
export HOLDFAST_TEST_DJANGO_PYTHON=${HOLDFAST_TEST_DJANGO_PYTHON:-$tools/django/bin/python}
