namespace Masterplan.Runtime.Json;

/// <summary>Finds the items of a serialized JSON array one by one, without parsing the others.</summary>
internal static class ArrayText
{
    public static int StartOf(string json, int index) => Enumerable.Range(0, index).Aggregate(1, (start, _) => EndOf(json, start) + 1);

    /// <summary>The position of the comma or bracket behind an item. After the last item, this is the start itself.</summary>
    public static int EndOf(string json, int start)
    {
        var (depth, isInString) = (0, false);
        for (var i = start; i < json.Length; i++)
            switch (json[i])
            {
                case '\\':
                    i++;
                    break;
                case '"':
                    isInString = !isInString;
                    break;
                case ',' or ']' when !isInString && depth == 0:
                    return i;
                case '[' or '{' when !isInString:
                    depth++;
                    break;
                case ']' or '}' when !isInString:
                    depth--;
                    break;
            }

        return start;
    }
}
