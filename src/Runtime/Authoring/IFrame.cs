namespace Masterplan.Runtime.Authoring;

/// <summary>An activity that the host puts around a workflow's drawing, whatever that contains.</summary>
public interface IFrame : IComposite
{
    /// <summary>A property of a run that began without its frames. They only add their last steps.</summary>
    const string IsLateKey = "HasLateFrames";

    /// <summary>The drawing, or a further frame.</summary>
    Activity? Body { get; set; }

    /// <summary>The types of the steps that the drawing can reach.</summary>
    ICollection<string> Drawn { get; set; }

    /// <summary>Whether the frame runs a step of this type before its body, only because the drawing lacks it.</summary>
    bool StandsInFor(string type) => false;

    /// <summary>Whether a bulk dispatch starts further runs only after all of its earlier ones have succeeded.</summary>
    bool RunsInBatches => false;
}
