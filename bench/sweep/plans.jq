# The plan of bench/sweep/run in which the input $input has the size $size. Most plans send 1,000 requests in 2 s, whatever their size.
def name: tostring | explode | map(. + 59) | implode;
def names: range($size) | name;
def steady(rate): [{ rate: rate, for: "2s" }];
def visit(load): { workload: { load: load } };
def each(value): [names | { key: ., value: value }] | from_entries;

visit(steady(500)) * (
  if $input == "scenarios" then visit(steady(500 / $size)) + { scenarios: (each({ load: steady(500 / $size) }) | del(.k)) }
  elif $input == "weights" then { scenarios: each({ weight: 1 }) }
  elif $input == "stages" then visit([names | { rate: 500, for: "\(2000 / $size)ms" }])
  elif $input == "thresholds" then { thresholds: [range($size) | "k p95 < \(. + 60)s"] }
  elif $input == "wildcards" then
    visit([("early", "late") | { rate: 500, for: "1s", name: . }])
      + { parameters: { endpoints: "\($size)" }, thresholds: [("early", "late") | "*/* p95 < 1m during \(.)"] }
  elif $input == "routes" then { parameters: { endpoints: "100" }, http: { routes: [names | "/\(.)/{product}"] } }
  elif $input == "target-metrics" then { targetMetrics: each("up"), thresholds: [names | "target.\(.).max < 2"] }
  elif $input == "parameters" then { parameters: each("value") }
  elif $input == "tags" then { tags: each("value") }
  elif $input == "headers" then { http: { headers: each("value") } }
  elif $input == "users" then visit([{ users: $size, for: "2s" }]) + { parameters: { thinks: "yes" }, grace: "1s" }
  elif $input == "rows" then { parameters: { csv: "\($work)/\($size).csv" } }
  else { parameters: { ($input): "\($size)" } }
  end
) + { target: $target, limits: { lateness: "10s", notStarted: 1, delivered: 0 } }
