using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using Orca.Packages;

namespace Orca.Hosting.Packing;

/// <summary>What the compiled code of a test calls and names, read without running it.</summary>
internal sealed class CodeUses
{
    private static readonly Dictionary<ILOpCode, OperandType> Operands = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => (ILOpCode)(ushort)code.Value, code => code.OperandType);

    /// <summary>Gets the string literals.</summary>
    public HashSet<string> Literals { get; } = [];

    /// <summary>Gets the methods of other assemblies that it calls, such as <c>System.Console.ReadLine</c>.</summary>
    public HashSet<Call> Calls { get; } = [];

    /// <summary>Gets whether an entry point does more with its arguments than pass them to <c>LoadTest.Create</c>.</summary>
    public bool ReadsArguments { get; private set; }

    /// <summary>Adds the code of an assembly.</summary>
    public void Add(AssemblyMetadata assembly)
    {
        var reader = assembly.Reader;
        var (mains, argumentFields) = FindArguments(assembly);
        Literals.UnionWith(assembly.GetLiterals());
        foreach (var method in reader.MethodDefinitions)
        {
            var steps = ReadInstructions(assembly.GetCode(method));
            foreach (var (before, step) in steps.Prepend(default).Zip(steps))
            {
                var callee = step.Code is ILOpCode.Call or ILOpCode.Callvirt or ILOpCode.Ldftn ? NameOf(assembly, step.Handle) : null;
                if (callee is not null)
                {
                    var literal = before.Code == ILOpCode.Ldstr ? reader.GetUserString((UserStringHandle)before.Handle) : null;
                    Calls.Add(new(callee, literal));
                }

                var loadsArguments = before.Code == ILOpCode.Ldarg_0 ? mains.Contains(method)
                    : before.Code == ILOpCode.Ldfld && argumentFields.Contains(before.Handle);
                var passesThemOn = callee == "Orca.LoadTest.Create" || mains.Contains(step.Handle) || IsStoreOf(step, argumentFields);
                ReadsArguments |= loadsArguments && !passesThemOn;
            }
        }
    }

    private static bool IsStoreOf(Instruction step, HashSet<Handle> fields) => step.Code == ILOpCode.Stfld && fields.Contains(step.Handle);

    // The compiler wraps an async Main in another method, and copies its arguments to fields of state machines and closures.
    private static (HashSet<Handle> Mains, HashSet<Handle> Fields) FindArguments(AssemblyMetadata assembly)
    {
        if (assembly.EntryPoint is not { } entryPoint)
        {
            return ([], []);
        }

        var reader = assembly.Reader;
        var program = reader.GetTypeDefinition(reader.GetMethodDefinition(entryPoint).GetDeclaringType());
        var mains = program.GetMethods().Where(method => NameOfMethod(method) is "Main" or "<Main>" or "<Main>$").ToList();
        var names = mains.SelectMany(method => reader.GetMethodDefinition(method).GetParameters())
            .Select(parameter => reader.GetString(reader.GetParameter(parameter).Name)).ToHashSet();
        var fields = program.GetNestedTypes().Select(reader.GetTypeDefinition).Where(type => reader.GetString(type.Name).StartsWith('<'))
            .SelectMany(type => type.GetFields()).Where(field => HoldsArguments(reader.GetFieldDefinition(field)));
        return ([.. mains], [.. fields]);

        string NameOfMethod(MethodDefinitionHandle method) => reader.GetString(reader.GetMethodDefinition(method).Name);

        bool HoldsArguments(FieldDefinition field) => names.Contains(reader.GetString(field.Name))
            && reader.GetBlobBytes(field.Signature) is [_, (byte)SignatureTypeCode.SZArray, (byte)SignatureTypeCode.String];
    }

    private static string? NameOf(AssemblyMetadata assembly, Handle method)
    {
        if (method.Kind == HandleKind.MethodSpecification)
        {
            return NameOf(assembly, assembly.Reader.GetMethodSpecification((MethodSpecificationHandle)method).Method);
        }

        if (method.Kind != HandleKind.MemberReference)
        {
            return null;
        }

        var member = assembly.Reader.GetMemberReference((MemberReferenceHandle)method);
        return $"{assembly.Resolve(member.Parent)?.FullName}.{assembly.Reader.GetString(member.Name)}";
    }

    private static List<Instruction> ReadInstructions(BlobReader code)
    {
        List<Instruction> steps = [];
        while (code.RemainingBytes > 0)
        {
            var first = code.ReadByte();
            var step = new Instruction((ILOpCode)(first == 0xFE ? 0xFE00 | code.ReadByte() : first), default);
            var operand = Operands.GetValueOrDefault(step.Code, OperandType.InlineNone);
            if (operand is OperandType.InlineMethod or OperandType.InlineField or OperandType.InlineString)
            {
                steps.Add(step with { Handle = MetadataTokens.Handle(code.ReadInt32()) });
                continue;
            }

            var size = operand switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 * code.ReadInt32(),
                _ => 4,
            };
            code.Offset += size;
            steps.Add(step);
        }

        return steps;
    }

    private readonly record struct Instruction(ILOpCode Code, Handle Handle);
}

/// <summary>A call of a method.</summary>
/// <param name="Method">The full name of its type, and its own name.</param>
/// <param name="Literal">Its last argument, if that is a string literal.</param>
internal readonly record struct Call(string Method, string? Literal);
