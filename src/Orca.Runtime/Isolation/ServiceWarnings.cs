using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Orca.Isolation;

/// <summary>Finds registrations that behave differently in a test than in a web application.</summary>
internal static class ServiceWarnings
{
    public static IEnumerable<string> Find(Type test, IServiceCollection registered)
    {
        if (FindScoped(test, registered, []) is { } scoped)
        {
            yield return $"All users share one {NameOf(scoped)}, although it is scoped, because the constructor of {NameOf(test)} "
                + "depends on it. To give each iteration its own, get it from user.Services.";
        }

        if (!HostedServices.AreWanted(registered) && HostedServices.FindAll(registered).Select(NameOf).ToList() is [_, ..] hosted)
        {
            yield return $"Orca doesn't start the test's hosted services ({string.Join(", ", hosted.Distinct())}). "
                + "If it needs them, call services.StartHostedServices().";
        }
    }

    // Follows constructors only, because a factory doesn't declare what it uses.
    private static Type? FindScoped(Type type, IServiceCollection registered, HashSet<Type> seen)
    {
        foreach (var parameter in seen.Add(type) ? type.GetConstructors().SelectMany(one => one.GetParameters()) : [])
        {
            var wanted = parameter.ParameterType;
            var open = wanted.IsGenericType ? wanted.GetGenericTypeDefinition() : wanted;
            var key = parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key;
            var service = registered.Where(one => Equals(one.ServiceKey, key))
                .LastOrDefault(one => one.ServiceType == wanted || one.ServiceType == open);
            if (service?.Lifetime == ServiceLifetime.Scoped)
            {
                return wanted;
            }

            var implementation = key is null ? service?.ImplementationType : service?.KeyedImplementationType;
            if (implementation is not null && FindScoped(implementation, registered, seen) is { } deeper)
            {
                return deeper;
            }
        }

        return null;
    }

    private static string NameOf(ServiceDescriptor service) =>
        NameOf(service.ImplementationType ?? service.ImplementationInstance?.GetType() ?? service.ImplementationFactory!.Method.ReturnType);

    private static string NameOf(Type type) => type.Name.Split('`')[0];
}
