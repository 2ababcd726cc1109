namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>Moves a user's step down if the release has put another step in its place in the designer.</summary>
internal static class MergedLayout
{
    private const int StepWidth = 240;
    private const int StepHeight = 70;

    public static void Separate(FlatWorkflow merged, Sides<FlatWorkflow> versions)
    {
        foreach (var chart in merged.Steps.Values)
        {
            var ids = FlatWorkflow.Items(chart["activities"]).ConvertAll(FlatWorkflow.IdOf);
            var ofRelease = ids.FindAll(id => PlaceOf(merged, id) != PlaceOf(versions.Yours, id));
            var ofUser = ids.FindAll(id => PlaceOf(merged, id) != PlaceOf(versions.Shipped, id));
            foreach (var id in ofUser.Where(one => Covers(one, ofRelease)))
            {
                while (Covers(id, ids))
                    PositionOf(merged, id)!["y"] = PlaceOf(merged, id)!.Y + StepHeight;
            }
        }

        bool Covers(string id, List<string> others) =>
            others.Exists(other => other != id && Overlap(PlaceOf(merged, id), PlaceOf(merged, other)));
    }

    private static bool Overlap(Place? one, Place? other) =>
        one is not null && other is not null
        && Math.Abs(one.X - other.X) < StepWidth && Math.Abs(one.Y - other.Y) < StepHeight;

    private static JsonObject? PositionOf(FlatWorkflow workflow, string id)
    {
        var metadata = workflow.Steps.GetValueOrDefault(id)?["metadata"] as JsonObject;
        return (metadata?["designer"] as JsonObject)?["position"] as JsonObject;
    }

    private static Place? PlaceOf(FlatWorkflow workflow, string id) =>
        PositionOf(workflow, id) is { } position ? new(Number(position["x"]), Number(position["y"])) : null;

    private static double Number(JsonNode? value) =>
        double.TryParse($"{value}", CultureInfo.InvariantCulture, out var number) ? number : 0;

    private sealed record Place(double X, double Y);
}
