namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>One thing in the three versions of a merge. The other two derive from the basis.</summary>
internal sealed record Sides<T>(T Basis, T Yours, T Shipped)
{
    public IEnumerable<T> All => [Shipped, Yours, Basis];

    public bool IsEdited => !Equals(Yours, Basis);

    public bool IsUpdated => !Equals(Shipped, Basis);

    public bool IsDisputed => IsEdited && IsUpdated && !Equals(Yours, Shipped);

    /// <summary>In a dispute, the user's value stays.</summary>
    public T Merged => IsEdited ? Yours : Shipped;

    public Sides<TPart> Select<TPart>(Func<T, TPart> part) => new(part(Basis), part(Yours), part(Shipped));
}
