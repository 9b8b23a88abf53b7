using Company.LoadTests_1;

// Runs the load test, with 'dotnet run' or 'orca run .'. 'dotnet pack' writes this plan into the test package.
await LoadTest.Create(args)
    .Target("http://target.example/")

    // Open load: this many visits start each second, however fast the target responds.
    .Scenario<Scenario1LoadTest>("scenario-1", [Load.RampRate(1, 20).For(seconds: 5), Load.Rate(20).For(seconds: 15)])
    .Threshold("scenario-1/home http.p95 < 500ms")
    .Threshold("scenario-1 errors < 1%")
    .Threshold("scenario-1 checks.answers > 99%")
    .RunAsync();
