using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Orca.TestKit;

/// <summary>What programs rely on in a library, as source or as binary, one fact on each line.</summary>
public static class ApiRecord
{
    // Marks what a program must supply: an abstract member, a required one, or a constraint. Unlike other facts, these may go, but never come.
    private const string Demands = ": demands ";

    private const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    /// <summary>Lists the facts of a library.</summary>
    public static string[] Of(Assembly library) =>
    [
        .. library.GetExportedTypes().Concat(library.GetForwardedTypes())
            .SelectMany(type => Describe(type).Select(fact => $"{type.FullName}: {fact}")).Distinct().Order(StringComparer.Ordinal),
    ];

    /// <summary>Finds the changes that break a program written for the released library.</summary>
    public static IEnumerable<string> FindBreaks(string[] released, string[] current)
    {
        var known = released.Concat(released.Select(fact => fact.Split(':')[0])).ToHashSet();
        return released.Except(current).Where(fact => !fact.Contains(Demands)).Select(fact => $"Gone: {fact}")
            .Concat(current.Except(released).Where(fact => fact.Contains(Demands) && known.Contains(fact.Split(Demands)[0])).Select(fact => $"New: {fact}"));
    }

    private static IEnumerable<string> Describe(Type type)
    {
        var kind = type.IsEnum ? $"enum of {type.GetEnumUnderlyingType()}" : type.IsInterface ? "interface" : type.IsValueType ? "struct" : "class";
        var isOpen = type.IsInterface || (!type.IsSealed && type.GetConstructors(All).Any(IsVisible));
        var members = type.GetMembers(All).Concat(type.IsInterface ? type.GetInterfaces().SelectMany(inherited => inherited.GetMembers(All)) : []).ToList();
        return
        [
            kind,
            .. GetConstraints(type.GetGenericArguments()).Select(constraint => $"demands {constraint}"),
            .. When(isOpen, "can be derived from"),
            .. When(type is { IsClass: true, IsAbstract: false }, "isn't abstract"),
            .. GetBaseTypes(type).Concat(type.GetInterfaces()).Where(other => other.IsVisible && !type.IsEnum).Select(other => $"is {other}"),
            .. members.Where(member => member.DeclaringType!.Assembly != typeof(object).Assembly).SelectMany(member => Describe(member, isOpen)),
            .. members.OfType<MethodInfo>().Where(method => isOpen && method.IsAbstract).Select(method => $"demands {Format(method)}"),
            .. members.Where(member => member is not Type && member.IsDefined(typeof(RequiredMemberAttribute))).Select(member => $"demands {member.Name}"),
        ];
    }

    private static IEnumerable<string> Describe(MemberInfo member, bool isOpen) => member switch
    {
        FieldInfo { IsPublic: true, IsLiteral: true } constant => [$"{constant.Name} = {FormatValue(constant.GetRawConstantValue())}"],
        FieldInfo { IsSpecialName: false } field when field.IsPublic || field.IsFamily => [$"{field.Attributes} {field.FieldType} {field.Name}"],
        MethodBase method when IsVisible(method) =>
        [
            Format(method),
            .. GetConstraints(method.IsGenericMethod ? method.GetGenericArguments() : []).Select(constraint => Format(method) + Demands + constraint),
            .. When(isOpen && method is { IsVirtual: true, IsFinal: false }, $"can override {Format(method)}"),
            .. method.GetParameters().Where(parameter => parameter.IsOptional).Select(parameter => $"{method.Name} can omit {parameter.Name} = {FormatValue(parameter.RawDefaultValue)}"),
        ],
        _ => [],
    };

    private static string Format(MethodBase method)
    {
        var result = (method as MethodInfo)?.ReturnParameter;
        string[] words =
        [
            .. When(!method.IsPublic, "protected"),
            .. When(method.IsStatic, "static"),
            .. When(method.IsDefined(typeof(ExtensionAttribute)), "extension"),
            .. When(result?.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit)) == true, "init"),
            .. When(result is not null, $"{result?.ParameterType}"),
            method.IsGenericMethod ? $"{method.Name}`{method.GetGenericArguments().Length}" : method.Name,
        ];
        return $"{string.Join(' ', words)}({string.Join(", ", method.GetParameters().Select(Format))})";
    }

    private static string Format(ParameterInfo parameter)
    {
        var isParams = parameter.IsDefined(typeof(ParamArrayAttribute)) || parameter.IsDefined(typeof(ParamCollectionAttribute));
        return $"{(isParams ? "params " : parameter.IsOut ? "out " : parameter.IsIn ? "in " : "")}{parameter.ParameterType} {parameter.Name}";
    }

    private static IEnumerable<string> GetConstraints(Type[] parameters) =>
        from parameter in parameters
        from constraint in parameter.GenericParameterAttributes.ToString().Split(", ").Concat(parameter.GetGenericParameterConstraints().Select(type => $"{type}"))
        where constraint != nameof(GenericParameterAttributes.None)
        select $"{constraint} of {parameter}";

    private static string FormatValue(object? value) => string.Create(CultureInfo.InvariantCulture, $"'{value ?? "default"}'");

    private static IEnumerable<Type> GetBaseTypes(Type type) => type.BaseType is { } parent && parent != typeof(object) ? [parent, .. GetBaseTypes(parent)] : [];

    private static bool IsVisible(MethodBase method) => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly;

    private static string[] When(bool condition, string text) => condition ? [text] : [];
}
