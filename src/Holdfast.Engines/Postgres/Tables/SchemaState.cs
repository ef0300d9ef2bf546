namespace Holdfast.Engines.Postgres.Tables;

/// <summary>What an instance finds in the database at its start.</summary>
/// <param name="Format">The format of the tables; null if <c>holdfast_format</c> is empty.</param>
/// <param name="Revision">The revision of the functions.</param>
/// <param name="IsNew">True if this instance has created the tables.</param>
/// <param name="OtherRoles">Those that can change sessions besides the owner and Holdfast's user; null if there are none.</param>
internal readonly record struct SchemaState(int? Format, int Revision, bool IsNew, string? OtherRoles);
