using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Runtime.CompilerServices;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Definitions;

internal static partial class ActivityDescriptors
{
    private static readonly ConditionalWeakTable<Type, ActivityDescriptor> Known = [];

    public static ActivityDescriptor Of(Type type) => Known.GetValue(type, Describe);

    private static ActivityDescriptor Describe(Type type)
    {
        var attribute = type.GetCustomAttribute<ActivityAttribute>();
        var typeName = Activity.NameOf(type);
        var properties = type.GetProperties(BindingFlags.Instance | BindingFlags.Public)
            .Where(property => property is { CanRead: true, CanWrite: true }).ToList();
        var name = typeName.Split('.')[^1];
        return new ActivityDescriptor
        {
            TypeName = typeName,
            Namespace = typeName.Contains('.', StringComparison.Ordinal) ? typeName[..typeName.LastIndexOf('.')] : "",
            Name = name,
            Category = attribute?.Category ?? "Miscellaneous",
            DisplayName = attribute?.DisplayName ?? Words(name),
            Description = attribute?.Description,
            Kind = attribute?.Kind ?? ActivityKind.Action,
            IsContainer = typeof(IVariableContainer).IsAssignableFrom(type),
            IsBrowsable = !typeof(IHidden).IsAssignableFrom(type) && type.GetCustomAttribute<BrowsableAttribute>()?.Browsable != false,
            IsStart = typeof(IStart).IsAssignableFrom(type),
            IsResilient = typeof(IResilient).IsAssignableFrom(type),
            IsTerminal = typeof(ITerminal).IsAssignableFrom(type),
            Inputs = properties.Where(IsInput).Select(Input).ToList(),
            Outputs = properties.Where(property => typeof(Output).IsAssignableFrom(property.PropertyType)).Select(OutputOf).ToList(),
            Ports = Ports(type, properties),
            ClrType = type,
        };
    }

    public static string JsonName(string name) => JsonNamingPolicy.CamelCase.ConvertName(name);

    private static string Words(string name) => WordStart().Replace(name, " ");

    [GeneratedRegex(@"(?<=\P{Lu})(?=\p{Lu})|(?<=.)(?=\p{Lu}\p{Ll})")]
    private static partial Regex WordStart();

    private static bool IsInput(PropertyInfo property) =>
        typeof(Input).IsAssignableFrom(property.PropertyType)
        || (property.GetCustomAttribute<InputAttribute>() is not null && !typeof(Activity).IsAssignableFrom(property.PropertyType));

    private static InputDescriptor Input(PropertyInfo property)
    {
        var attribute = property.GetCustomAttribute<InputAttribute>() ?? new InputAttribute();
        var isWrapped = typeof(Input).IsAssignableFrom(property.PropertyType);
        var type = isWrapped ? property.PropertyType.GetGenericArguments()[0] : property.PropertyType;
        return new InputDescriptor
        {
            Name = property.Name,
            JsonName = JsonName(property.Name),
            Type = type,
            DisplayName = attribute.DisplayName ?? Words(property.Name),
            Description = attribute.Description,
            Category = attribute.Category,
            UIHint = attribute.UIHint ?? HintFor(type),
            DefaultValue = attribute.DefaultValue,
            DefaultSyntax = attribute.DefaultSyntax,
            Options = attribute.Options,
            Order = attribute.Order,
            IsWrapped = isWrapped,
            IsBrowsable = attribute.IsBrowsable,
            IsRequired = property.GetCustomAttribute<RequiredAttribute>() is not null,
            IsSensitive = attribute.CanContainSecrets,
            AutoEvaluate = attribute.AutoEvaluate,
            Property = property,
        };
    }

    private static string HintFor(Type type) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        var target when target == typeof(bool) => InputUIHints.Checkbox,
        { IsEnum: true } => InputUIHints.DropDown,
        _ => InputUIHints.SingleLine,
    };

    private static OutputDescriptor OutputOf(PropertyInfo property)
    {
        var attribute = property.GetCustomAttribute<OutputAttribute>() ?? new OutputAttribute();
        return new OutputDescriptor
        {
            Name = property.Name,
            JsonName = JsonName(property.Name),
            Type = property.PropertyType.IsGenericType ? property.PropertyType.GetGenericArguments()[0] : typeof(object),
            DisplayName = attribute.DisplayName ?? Words(property.Name),
            Description = attribute.Description,
            IsSerializable = attribute.IsSerializable,
            Property = property,
        };
    }

    private static List<PortDescriptor> Ports(Type type, List<PropertyInfo> properties)
    {
        var embedded = properties.Where(property => typeof(Activity).IsAssignableFrom(property.PropertyType))
            .Select(property => new PortDescriptor(
                property.Name,
                property.GetCustomAttribute<DisplayNameAttribute>()?.DisplayName ?? Words(property.Name),
                PortType.Embedded));
        var flow = type.GetCustomAttribute<FlowNodeAttribute>()?.Outcomes ?? [];
        // The designer needs these ports, but definitions have no property for them.
        var hidden = type.GetCustomAttribute<HiddenPortAttribute>()?.Name;
        return embedded.Concat(hidden is null ? [] : [new PortDescriptor(hidden, hidden, PortType.Embedded, IsBrowsable: false)]).Concat(
            flow.Select(outcome => new PortDescriptor(outcome, outcome, PortType.Flow))).ToList();
    }
}
