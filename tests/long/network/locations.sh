# shellcheck shell=bash disable=SC2034,SC2154 # kit.sh shares its variables with the cases.
# One drone in eu has 70% of the load, and two in asia have 30%. The drone of the host near is in neither location.
shares=(--location eu=70% --location asia=30% --page /health)

place_drones() {
  options[near]='--name near --location us' options[eu]='--name eu --location eu' options[asia]='--name asia --location asia --drones 2'
}

# figure LOCATION FILTER: a figure of the location in the report.
figure() { report --arg name "$1" ".locations[] | select(.name == \$name) | $2"; }

# within WHAT VALUE LEAST MOST
within() { [ "$(jq -n "$2 >= $3 and $2 <= $4")" = true ] || fail "$1 is $2, not $3 to $4"; }

keeps_shares() {
  local eu asia
  eu="$(logged eu ' /health ')" asia="$(logged asia ' /health ')"
  echo "  The target's log has $eu pages from eu, and $asia from asia."
  within "the share of eu in the log" "$(jq -n "$eu / ($eu + $asia)")" 0.69 0.71
  expect "the number of requests of near" "$(logged near)" 0
  has '[.locations[] | "\(.name) \(.plannedShare) \(.drones | length)"] | sort | join(", ")' 'asia 0.3 2, eu 0.7 1'
  agrees eu asia
}

case_locations() {
  place_drones
  run failed "${shares[@]}" --rate 20 --threshold 'p50 < 200ms in eu' --threshold 'p50 < 200ms in asia'
  keeps_shares
  echo "  The p50 and p90 are $(figure eu '.totals.response | "\(.p50) and \(.p90)"') ms in eu," \
    "and $(figure asia '.totals.response | "\(.p50) and \(.p90)"') ms in asia."
  within "the p50 of eu" "$(figure eu .totals.response.p50)" 80 120
  within "the p90 of eu" "$(figure eu .totals.response.p90)" 80 200
  within "the p50 of asia" "$(figure asia .totals.response.p50)" 250 300
  within "the p90 of asia" "$(figure asia .totals.response.p90)" 250 800
  has '[.thresholds[] | "\(.text): \(.passed)"] | join(", ")' 'p50 < 200ms in eu: true, p50 < 200ms in asia: false'
  finds threshold-failed 'p50 in asia'
}

case_locations_iterations() {
  place_drones
  run passed "${shares[@]}" --iterations 200 --users 10
  keeps_shares
}

case_locations_users() {
  place_drones
  run passed "${shares[@]}" --users 10 --for 10s --set scenarios.admin.pace=1s
  keeps_shares
}

case_location_missing() {
  place_drones
  drones=(near eu)
  run aborted "${shares[@]}" --set joinTimeout=20s
  shows "Waiting for a drone in location 'asia'"
  begins "No drone joined in location 'asia'"
  expect "the number of requests" "$(wc -l <"$server/access.log")" 0
}
