using System.Reflection;
using Mono.Cecil;
using ICustomAttributeProvider = Mono.Cecil.ICustomAttributeProvider;
using MethodBody = Mono.Cecil.Cil.MethodBody;

namespace Masterplan.Host.Tests.Layers;

/// <summary>Finds the types that compiled code uses. Lambdas and async methods are nested types.</summary>
internal static class UsedTypes
{
    public static ModuleDefinition Read(string assembly)
    {
        // The arguments of attributes can only be read with the assemblies of their enums.
        var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        return ModuleDefinition.ReadModule(
            Assembly.Load(assembly).Location,
            new ReaderParameters { AssemblyResolver = resolver, InMemory = true });
    }

    /// <summary>Their full names. A nested type brings the types around it.</summary>
    public static IEnumerable<string> Of(TypeDefinition type)
    {
        var seen = new HashSet<object>();
        var open = new Stack<object?>(DeclarationsOf(type).SelectMany(ContentOf));
        while (open.TryPop(out var next))
        {
            if (next is null || !seen.Add(next))
                continue;

            foreach (var part in PartsOf(next))
                open.Push(part);
        }

        return seen.OfType<TypeReference>()
            .Where(used => used is not TypeSpecification)
            .Select(used => used.FullName);
    }

    private static IEnumerable<ICustomAttributeProvider> DeclarationsOf(TypeDefinition type) =>
    [
        type, .. type.GenericParameters, .. type.Fields, .. type.Properties, .. type.Events, .. type.Methods,
        .. type.Methods.SelectMany(method => method.Parameters),
        .. type.Methods.SelectMany(method => method.GenericParameters),
        .. type.Methods.Select(method => method.MethodReturnType),
        .. type.NestedTypes.SelectMany(DeclarationsOf),
    ];

    private static IEnumerable<object?> ContentOf(ICustomAttributeProvider declaration)
    {
        IEnumerable<object?> content = declaration switch
        {
            TypeDefinition type => [type.BaseType, .. type.Interfaces.Select(one => one.InterfaceType)],
            GenericParameter parameter => parameter.Constraints.Select(one => one.ConstraintType),
            MethodDefinition method => [method, method.Body],
            _ => [declaration],
        };
        return content.Concat(declaration.CustomAttributes);
    }

    private static IEnumerable<object?> PartsOf(object used) => used switch
    {
        MethodBody body =>
        [
            .. body.Instructions.Select(instruction => instruction.Operand).OfType<MemberReference>(),
            .. body.Variables.Select(variable => variable.VariableType),
            .. body.ExceptionHandlers.Select(handler => handler.CatchType),
        ],
        CustomAttribute attribute =>
        [
            attribute.Constructor,
            .. attribute.ConstructorArguments,
            .. attribute.Properties.Concat(attribute.Fields).Select(named => named.Argument),
        ],
        CustomAttributeArgument argument => [argument.Type, argument.Value],
        CustomAttributeArgument[] arguments => [.. arguments],
        GenericInstanceType type => [type.ElementType, .. type.GenericArguments],
        TypeSpecification type => [type.ElementType],
        TypeReference type => [type.DeclaringType],
        GenericInstanceMethod method => [method.ElementMethod, .. method.GenericArguments],
        MethodReference method =>
            [method.DeclaringType, method.ReturnType, .. method.Parameters.Select(one => one.ParameterType)],
        FieldReference field => [field.DeclaringType, field.FieldType],
        _ => [],
    };
}
