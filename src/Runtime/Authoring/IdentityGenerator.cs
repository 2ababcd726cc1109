namespace Masterplan.Runtime.Authoring;

public static class IdentityGenerator
{
    public static string GenerateId() => RandomNumberGenerator.GetHexString(16, lowercase: true);
}
