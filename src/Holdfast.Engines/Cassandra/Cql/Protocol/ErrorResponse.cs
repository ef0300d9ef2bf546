namespace Holdfast.Engines.Cassandra.Cql.Protocol;

/// <summary>Section 9 of the v4 specification, 8 of v5.</summary>
internal enum ErrorCode
{
    ServerError = 0x0000,
    ProtocolError = 0x000A,
    BadCredentials = 0x0100,
    Unavailable = 0x1000,
    Overloaded = 0x1001,
    IsBootstrapping = 0x1002,
    TruncateError = 0x1003,
    WriteTimeout = 0x1100,
    ReadTimeout = 0x1200,
    ReadFailure = 0x1300,
    FunctionFailure = 0x1400,
    WriteFailure = 0x1500,
    CdcWriteFailure = 0x1600,
    CasWriteUnknown = 0x1700,
    SyntaxError = 0x2000,
    Unauthorized = 0x2100,
    Invalid = 0x2200,
    ConfigError = 0x2300,
    AlreadyExists = 0x2400,
    Unprepared = 0x2500,
}

/// <summary>An error of the server.</summary>
/// <param name="Code">Later versions of the protocol may add codes.</param>
/// <param name="Message">The server's text.</param>
/// <param name="Required">Replicas that the consistency level requires; 0 for an error without counts.</param>
/// <param name="Alive">Replicas that are alive, or that have responded.</param>
internal sealed record ErrorResponse(ErrorCode Code, string Message, int Required = 0, int Alive = 0)
{
    public static ErrorResponse Read(in Envelope envelope)
    {
        BodyReader body = new(envelope.Body);
        ErrorResponse error = new((ErrorCode)body.Int(), body.String());
        switch (error.Code)
        {
            case ErrorCode.Unavailable:
                _ = body.Short(); // the consistency level
                return error with { Required = body.Int(), Alive = body.Int() };
            case ErrorCode.ReadTimeout or ErrorCode.WriteTimeout or ErrorCode.ReadFailure or ErrorCode.WriteFailure:
                _ = body.Short();
                return error with { Alive = body.Int(), Required = body.Int() };
            default:
                return error;
        }
    }
}
