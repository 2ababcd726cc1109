namespace Masterplan.Operations.Setup;

internal static class RequestBuffering
{
    /// <summary>ASP.NET's default. A longer body goes to a file.</summary>
    private const int LargestBuffer = 30 * 1024;

    /// <summary>A waiting caller keeps its buffer, and ASP.NET would take the largest one for every body.</summary>
    public static void EnableSmallBuffering(this HttpRequest request) =>
        request.EnableBuffering((int)Math.Clamp(request.ContentLength ?? LargestBuffer, 1, LargestBuffer));
}
