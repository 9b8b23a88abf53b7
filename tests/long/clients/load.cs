#:sdk Orca.Sdk@3.0.0
#:package AWSSDK.S3@4.1.2
#:package Azure.Storage.Blobs@12.30.1
#:package Elastic.Clients.Elasticsearch@9.5.3
#:package Flurl.Http@4.0.2
#:package Grpc.Net.Client@2.85.0
#:package Microsoft.Kiota.Bundle@2.1.2
#:package RestSharp@114.1.0
#:package System.ServiceModel.Http@10.1.0
#:property PackageId=Acme.Clients
#:property NoWarn=CA2266,SYSLIB0014
#:include AwsClients.cs
#:include ClientsLoadTest.cs
#:include WcfHandler.cs

var test = LoadTest.Create(args)
    .Plan(plan => plan.Parameter("handler", "own").Parameter("ports", "").Parameter("timeout", "30").Parameter("reads", "false"));
foreach (var client in ClientsLoadTest.Names)
{
    test.Scenario<ClientsLoadTest>(client, Load.Iterations(24, users: 3).For(minutes: 3));
}

await test.RunAsync();
