using System.ComponentModel;
using System.Diagnostics;
using k8s;
using k8s.Models;
using Orca.TestKit;

namespace Orca.Tests.Samples;

/// <summary>Builds the overlays in <c>deploy/kubernetes</c> with kubectl. <c>tests/long/containers/run</c> runs the result.</summary>
public sealed class KubernetesTests
{
    [Theory]
    [InlineData("shop", 3)]
    [InlineData("watch", 3)]
    [InlineData("team", 10)]
    public async Task Build_Overlay_HasOnlyKnownFieldsAndItsDrones(string overlay, int drones)
    {
        var objects = KubernetesYaml.LoadAllFromString(await BuildAsync(overlay), strict: true);

        Assert.Equal(drones, Assert.Single(objects.OfType<V1Deployment>(), deployment => deployment.Metadata.Name == "drone").Spec.Replicas);

        var dashboard = Assert.Single(objects.OfType<V1Deployment>(), deployment => deployment.Metadata.Name == "dashboard").Spec;
        Assert.Equal(2, dashboard.Replicas);
        Assert.Contains(dashboard.Template.Spec.Containers[0].Env, variable => variable is { Name: "Orca__HandOverRuns", Value: "true" });

        // Otherwise Kubernetes repeats a run that failed.
        var leader = Assert.Single(objects.OfType<V1Job>()).Spec;
        Assert.Equal((0, "Never"), (leader.BackoffLimit, leader.Template.Spec.RestartPolicy));
    }

    private static async Task<string> BuildAsync(string overlay)
    {
        try
        {
            using var kubectl = Process.Start(new ProcessStartInfo("kubectl", ["kustomize", Repository.PathOf("deploy", "kubernetes", overlay)]) { RedirectStandardOutput = true })!;
            var built = await kubectl.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
            await kubectl.WaitForExitAsync(TestContext.Current.CancellationToken);
            Assert.Equal(0, kubectl.ExitCode);
            return built;
        }
        catch (Win32Exception e)
        {
            Prerequisite.Missing($"Can't run kubectl: {e.Message}");
            throw;
        }
    }
}
