# shellcheck shell=bash
# count_tests OPTION…: runs 'dotnet test' for the totals of .ci/run.
count_tests() { dotnet test "$@" | tee -a "$root/artifacts/tests.log"; }
