namespace Masterplan.Host.Clusters;

internal static class RequestJson
{
    /// <summary>The parser accepts half of a surrogate pair, which would throw wherever the string is first read.</summary>
    public static T Checked<T>(T json) where T : JsonNode
    {
        try
        {
            _ = json.ToJsonString();
            return json;
        }
        catch (InvalidOperationException)
        {
            throw new ConfigurationException("The request", "", "A string in its JSON is not valid Unicode.");
        }
    }
}
