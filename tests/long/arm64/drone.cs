#:sdk Microsoft.NET.Sdk
#:package Orca.Hosting@0.0.0
#:property PublishAot=false
using Microsoft.Extensions.Hosting;
using Orca.Hosting;

var builder = Host.CreateApplicationBuilder();
builder.AddOrcaDrone(drone => drone.AllowedPackages.Add("load")).UseRedis(redis => redis.Endpoints.Add(args[0]));
return (await builder.Build().RunOrcaAsync()).ExitCode;
