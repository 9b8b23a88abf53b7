using Microsoft.AspNetCore.Builder;
using Orca.Hosting;

namespace Orca.Tests.Dashboard;

/// <summary>The code of the documents, so that it is compiled.</summary>
internal static class Snippets
{
    public static void InYourOwnApplication(WebApplicationBuilder builder)
    {
        builder.AddOrcaDashboard().UseRedis();
        var app = builder.Build();
        app.MapOrcaDashboard("/load").RequireAuthorization("load");
    }
}
