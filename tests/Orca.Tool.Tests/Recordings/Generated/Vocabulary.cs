namespace Orca.Tests.Tool.Recordings.Generated;

/// <summary>The names and texts of an application in one language.</summary>
internal sealed class Vocabulary(string language, string names, string texts)
{
    public static readonly Vocabulary[] All =
    [
        new(
            "en", "list lists items title id address category categories login username password status success ok danger jobs running "
                + "done find votes",
            "Groceries|Green tea|Inbox|Archive|Save|Saved.|That didn't work."),
        new(
            "de", "liste listen posten titel nr anschrift sorte sorten anmelden benutzer kennwort stand erfolg gut abgelehnt auftraege "
                + "wartet fertig suche stimmen",
            "Einkäufe|Grüner Tee|Eingang|Ablage|Speichern|Gespeichert.|Das ging nicht."),
        new(
            "es", "carpeta carpetas notas nombre codigo domicilio tipo tipos entrar usuario clave estado exito bien rechazado tareas "
                + "esperando listo buscar votos",
            "Compras|Té verde|Entrada|Archivo|Guardar|Guardado.|No fue posible."),
        new(
            "fi", "kansio kansiot rivit otsikko tunnus osoite laji lajit kirjaudu kayttaja salasana tila onnistui hyva hylatty tyot "
                + "kesken valmis haku aanet",
            "Ostokset|Vihreä tee|Saapuneet|Arkisto|Tallenna|Tallennettu.|Se ei onnistunut."),
        new(
            "ru", "spisok spiski zapisi nazvanie kod adres vid vidy vhod imya parol itog uspeh prinyato otkaz zadachi zhdet gotovo "
                + "poisk golosa",
            "Покупки|Зелёный чай|Входящие|Архив|Сохранить|Сохранено.|Не получилось."),
    ];

    private readonly string[] _names = names.Split(' ');
    private readonly string[] _texts = texts.Split('|');

    public string List => _names[0];

    public string Lists => _names[1];

    public string Items => _names[2];

    public string Title => _names[3];

    public string Id => _names[4];

    public string Address => _names[5];

    public string Category => _names[6];

    public string Categories => _names[7];

    public string Login => _names[8];

    public string User => _names[9];

    public string Password => _names[10];

    public string Status => _names[11];

    public string Success => _names[12];

    public string Accepted => _names[13];

    public string Refused => _names[14];

    public string Jobs => _names[15];

    public string Running => _names[16];

    public string Done => _names[17];

    public string Find => _names[18];

    public string Votes => _names[19];

    public string TypedList => _texts[0];

    public string TypedItem => _texts[1];

    public string[] OldLists => _texts[2..4];

    public string Save => _texts[4];

    public string Saved => _texts[5];

    public string NotSaved => _texts[6];

    public override string ToString() => language;
}
