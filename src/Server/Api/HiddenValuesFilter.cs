using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Access;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Elsa.Runs;
using Microsoft.AspNetCore.Http.Features;

namespace Masterplan.Server.Api;

/// <summary>
/// Removes the <see cref="HiddenValues"/> from every JSON answer to a caller who is no admin.
/// Pages, files and streams ask <see cref="ShownValues"/> themselves.
/// </summary>
internal sealed class HiddenValuesFilter : IEndpointFilter
{
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var answer = await next(context);
        if (context.HttpContext.User.ReadsEverything())
            return answer;

        return answer switch
        {
            IValueHttpResult or LateResult or LateJson => new Filtered((IResult)answer),
            null or string or IResult => answer,
            _ => new Filtered(Results.Ok(answer)),
        };
    }

    private sealed class Filtered(IResult answer) : IResult
    {
        public async Task ExecuteAsync(HttpContext httpContext)
        {
            var (response, body) = (httpContext.Response, await BodyAsync(httpContext));
            var isJson = body.Length > 0 && response.ContentType?.Contains("json", StringComparison.Ordinal) == true;
            if (isJson && HiddenValues.MayBeIn(Encoding.UTF8.GetString(body)))
                body = WithoutHidden(body);
            if (body.Length == 0)
                return;

            response.ContentLength = body.Length;
            await response.Body.WriteAsync(body, httpContext.RequestAborted);
        }

        private static byte[] WithoutHidden(byte[] json)
        {
            var document = JsonNode.Parse(json, documentOptions: new() { MaxDepth = ElsaJson.Options.MaxDepth });
            return HiddenValues.Hide(document) ? JsonSerializer.SerializeToUtf8Bytes(document, ElsaJson.Options) : json;
        }

        private async Task<byte[]> BodyAsync(HttpContext context)
        {
            var real = context.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
            using var written = new MemoryStream();
            var buffer = new StreamResponseBodyFeature(written);
            context.Features.Set<IHttpResponseBodyFeature>(buffer);
            try
            {
                await answer.ExecuteAsync(context);
                await buffer.CompleteAsync();
                return written.ToArray();
            }
            finally
            {
                context.Features.Set(real);
            }
        }
    }
}
